using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Explains why no worker is eligible for a replica, by counting the workers rejected for each reason.</summary>
internal static class RefusalExplainer
{
    /// <summary>Explains why a replica is still waiting for a target worker.</summary>
    public static string Explain(PlacementSnapshot snapshot, Wait wait) => ExplainIfNoEligibleWorker(snapshot, wait) ?? "An eligible worker exists, but other moves come first.";

    /// <summary>Explains why no worker is eligible for the replica; null if an eligible worker exists.</summary>
    public static string? ExplainIfNoEligibleWorker(PlacementSnapshot snapshot, Wait wait)
    {
        var context = new PlacementContext(snapshot, enforcesMoveLimits: false);
        var refusals = new List<(string Singular, string Plural)>();
        foreach (var worker in snapshot.Workers.Values)
        {
            var refusal = FindRefusal(snapshot, context, wait, worker);
            if (refusal is null)
            {
                return null;
            }

            refusals.Add(Describe(refusal, worker));
        }

        // The workers that already hold the shard are listed first.
        var counts = refusals.GroupBy(refusal => refusal)
            .OrderByDescending(reasonGroup => reasonGroup.Key.Plural.StartsWith("already", StringComparison.Ordinal))
            .Select(reasonGroup => InvariantText.Of($"{reasonGroup.Count()} {(reasonGroup.Count() == 1 ? reasonGroup.Key.Singular : reasonGroup.Key.Plural)}"));
        return $"No eligible worker: {string.Join(", ", counts)}.";
    }

    private static CodedMessage? FindRefusal(
        PlacementSnapshot snapshot, PlacementContext context, Wait wait, Worker worker)
    {
        if (wait.Shard.IsHost(worker.Id))
        {
            return MessageCode.WorkersHavingShard.With();
        }

        if (!Topology.IsBelowNeighbourLimit(snapshot, wait.Shard, worker.Location, wait.WorkerId, wait.NeighbourLimit))
        {
            return MessageCode.WorkersTooClose.With();
        }

        var request = new PlacementRequest(context, worker, wait.Shard, wait.Kind, wait.WorkerId);
        return DeciderChain.FindObjectingDecider(request)?.ShortReason;
    }

    private static (string Singular, string Plural) Describe(CodedMessage refusal, Worker worker) => refusal.Code switch
    {
        MessageCode.WorkersHavingShard => ("already holds it", "already hold it"),
        MessageCode.WorkersFormerMembers => ("is a former member", "are former members"),
        // A new replica on this worker might not receive the shard's data.
        MessageCode.WorkersWithoutCopy => ("might get an empty copy", "might get an empty copy"),
        MessageCode.WorkersWithFullDisk or MessageCode.WorkersWithoutSpace => ("has too little disk space", "have too little disk space"),
        MessageCode.WorkersWithFullList => ("has a full assignment list", "have a full assignment list"),
        MessageCode.WorkersThatFailed => ("recently failed to start a shard", "recently failed to start a shard"),
        MessageCode.WorkersAgainstRules => WithIsOrAre("excluded by the collection's rules"),
        // The worker is being taken out of service, so it gets no new replicas.
        MessageCode.WorkersStaying => WithIsOrAre(worker.IsDraining ? "draining" : "in maintenance"),
        // WorkersOfAnotherHistory means that the worker's data does not match this cluster's state.
        MessageCode.WorkersUnhealthy or MessageCode.WorkersJoining or MessageCode.WorkersHanging or MessageCode.WorkersOfAnotherHistory =>
            WithIsOrAre(HealthNames.Of(HealthOf.Worker(worker))),
        _ => WithIsOrAre(refusal),
    };

    private static (string Singular, string Plural) WithIsOrAre(string adjective) => ("is " + adjective, "are " + adjective);
}
