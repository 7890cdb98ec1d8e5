using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <content>Ends the run: checks the totals of moves and refusals, and builds the report.</content>
internal sealed partial class ScenarioRun
{
    private void Finish(ImmutableArray<string> missedGoals, ClusterCheckResult? result, bool isPermanentFailure = false)
    {
        if (IsFinished)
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
            Shards = result?.ShardCount ?? 0,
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
        // The cluster has had no problems or new moves since quietSince.
        if (quietSince is not { } healedTime)
        {
            return null;
        }

        return healedTime > StepsEndAt ? healedTime - StepsEndAt : TimeSpan.Zero;
    }
}
