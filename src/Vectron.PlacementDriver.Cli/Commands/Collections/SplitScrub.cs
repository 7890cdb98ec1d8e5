using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>Asks the driver about a split, and runs the scrubs that the split waits for.</summary>
internal sealed class SplitScrub(Session session, TimeProvider time)
{
    // A scrub that could not read a copy is repeated no sooner.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly Scrubber scrubber = new(session.Client, ScrubCommandLine.Read(session), time);
    private long? lastScrubTimestamp;

    /// <summary>Returns the driver's answer, or the end of the wait if a scrub may have crashed a worker.</summary>
    public async Task<GetProgressResponse> AskAsync(Goal? goal, CancellationToken cancellationToken)
    {
        var answer = await GoalWait.AskAsync(session, goal, cancellationToken);
        var isPausing = lastScrubTimestamp is { } last && time.GetElapsedTime(last) < Pause;
        if (answer.ShardIdsToScrub.Count == 0 || isPausing)
        {
            return answer;
        }

        var shards = await CopyListing.ReadListedAsync(session.Admin, answer.ShardIdsToScrub, cancellationToken);
        var outcome = await scrubber.RunAsync(shards, reportRemaining: _ => { }, cancellationToken);
        lastScrubTimestamp = time.GetTimestamp();
        if (outcome.StopReason is { } stopReason)
        {
            return new(answer) { Verdict = GoalVerdict.NeedsOperator, Reason = stopReason };
        }

        var problem = outcome.GetProblems().Select(copy => copy.Describe()).FirstOrDefault() ?? outcome.RecordFailure;
        return problem is null ? answer : new(answer) { Reason = $"the scrub before the split has failed: {problem}" };
    }
}
