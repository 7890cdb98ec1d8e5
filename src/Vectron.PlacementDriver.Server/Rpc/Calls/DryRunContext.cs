using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// The context of one <c>DryRun</c> call. Proposed commands run on a copy of the state, and their results are
/// collected for the answer.
/// </summary>
internal sealed class DryRunContext(bool withPlan)
{
    private const int MaxListed = 1_000;
    private const string Method = "/vectron.placementdriver.admin.v1.DryRunService/DryRun";

    private readonly DryRunResponse answer = new();

    /// <summary>The results so far.</summary>
    public DryRunResponse Answer => answer;

    /// <summary>Marks a call as a dry run.</summary>
    /// <exception cref="InvalidOperationException">
    /// The call is not <c>DryRun</c>, so <c>Of</c> would not find its context.
    /// </exception>
    public static DryRunContext Begin(ServerCallContext call, bool withPlan)
    {
        if (call.Method != Method)
        {
            throw new InvalidOperationException($"{call.Method} is not a dry run");
        }

        var dryRun = new DryRunContext(withPlan);
        call.UserState[typeof(DryRunContext)] = dryRun;
        return dryRun;
    }

    /// <summary>The context of a dry run; null when the call is a real one.</summary>
    public static DryRunContext? Of(ServerCallContext call) => call.Method == Method ? (DryRunContext)call.UserState[typeof(DryRunContext)] : null;

    /// <summary>Runs a command on a copy of the state.</summary>
    /// <param name="command">The command.</param>
    /// <param name="before">The state, which is not changed.</param>
    /// <param name="unixMs">The wall clock, Unix milliseconds.</param>
    public CommittedCommand Run(Command command, PlacementSnapshot before, long unixMs)
    {
        answer.Revision = before.Revision;
        var copy = new PlacementStateMachine();
        copy.Restore(before);
        var outcome = copy.Apply(
            new CommandBatch(unixMs, [new Proposal(Guid.Empty, command)]), before.AppliedIndex + 1).Single();
        if (outcome.IsAccepted)
        {
            Describe(before, copy.Current, copy.LastChanges!);
        }

        return new CommittedCommand(outcome, copy.Current);
    }

    /// <summary>Adds a sentence to the answer.</summary>
    public void AddSentence(string sentence) => answer.Sentences.Add(sentence);

    private void Describe(PlacementSnapshot before, PlacementSnapshot after, StateChanges changes)
    {
        answer.Sentences.AddRange(after.History.Entries
            .Where(entry => entry.Revision > before.Revision).Select(entry => entry.Text.ToString()).Take(MaxListed));
        answer.Workers += changes.Workers.Length;
        answer.Collections += changes.Collections.Length;
        answer.Shards += changes.Shards.Length;
        if (withPlan && MovePlan.Whole(after) is var plan && plan.Hash != MovePlan.Whole(before).Hash)
        {
            answer.Plan.AddRange(plan.Describe(after));
        }
    }
}
