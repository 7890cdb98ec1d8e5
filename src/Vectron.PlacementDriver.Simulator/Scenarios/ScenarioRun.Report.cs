using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <content>Ends the run: checks the totals of moves and refusals, and builds the report.</content>
internal sealed partial class ScenarioRun
{
    // Setting the report finishes the run. The last check is null if the run was failed from outside.
    private void Finish(
        ImmutableArray<string> missedGoals, ClusterCheckResult? lastCheck, bool isPermanentFailure = false)
    {
        if (Report is not null)
        {
            return;
        }

        // Moves are counted by the members that they add to the shards' groups.
        var moves = Cluster.Tally.AddedMembers - membersAddedBeforeSteps;
        if (scenario.End.Moves is { } maxMoves && moves > maxMoves)
        {
            missedGoals = missedGoals.Add(string.Create(
                CultureInfo.InvariantCulture, $"replicas added: {moves}, expected at most {maxMoves}"));
        }

        // A wrong number of refusals is reported only if it is the sole problem.
        if (missedGoals.IsEmpty && FindRefusalCountProblem() is { } problem)
        {
            missedGoals = [problem];
        }

        var timeToHeal = missedGoals.IsEmpty ? GetTimeToHeal() : null;
        var usableWorkers = Cluster.Processes.Where(process => process.IsUsable).Select(process => process.Number);
        Report = new ScenarioReport
        {
            Scenario = scenario,
            MissedGoals = missedGoals,
            IsPermanentFailure = isPermanentFailure,
            Duration = timeline.Elapsed,
            ReadyAt = readyAt,
            TimeToHeal = timeToHeal,
            Shards = lastCheck?.ShardCount ?? 0,
            Moves = moves,
            MinimumMoves = MinimumMoves.Compute(initialReplicasByWorker, [.. usableWorkers]),
            Tally = Cluster.Tally,
            Requests = Cluster.Gateway.Requests,
            FirstWrites = Cluster.Gateway.FirstWrites,
            Searches = Cluster.Gateway.Searches,
            FanOutSearches = Cluster.Gateway.FanOutSearches,
            InvalidInstructions = [.. Cluster.Problems],
            Breaches = Cluster.Inspector.Breaches,
            EventLog = [.. Cluster.EventLog],
        };
    }

    private string? FindRefusalCountProblem()
    {
        var expected = scenario.End.Refusals;
        if (expected is null || Cluster.RefusalCount == expected.Value)
        {
            return null;
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"drain requests that the driver refused: {Cluster.RefusalCount}, expected {expected}");
    }

    private TimeSpan? GetTimeToHeal()
    {
        // The cluster counts as healed from the time since which it has had no problems and no new moves.
        if (quietSince is null)
        {
            return null;
        }

        return quietSince.Value > StepsEndAt ? quietSince.Value - StepsEndAt : TimeSpan.Zero;
    }
}
