using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Explains why no worker is eligible for a replica, by counting the workers rejected for each reason.</summary>
internal static class RefusalExplainer
{
    private static readonly Phrase AlreadyHoldsShard = new(Singular: "already holds it", Plural: "already hold it");
    private static readonly Phrase AwaitsGroup = new(Singular: "may be a member", Plural: "may be members");

    /// <summary>Explains why a replica is still waiting for a target worker.</summary>
    public static string Explain(PlacementSnapshot snapshot, Wait wait) =>
        ExplainIfNoEligibleWorker(snapshot, wait) ?? "An eligible worker exists, but other moves come first.";

    /// <summary>Explains why no worker is eligible for the replica; null if an eligible worker exists.</summary>
    public static string? ExplainIfNoEligibleWorker(PlacementSnapshot snapshot, Wait wait)
    {
        var context = new PlacementContext(snapshot, enforcesMoveLimits: false);
        var phrases = new List<Phrase>();
        foreach (var worker in snapshot.Workers.Values)
        {
            var refusal = FindRefusal(snapshot, context, wait, worker);
            if (refusal is null)
            {
                return null;
            }

            phrases.Add(Describe(refusal, worker));
        }

        // The workers that already hold the shard are listed first.
        var counts = phrases.GroupBy(phrase => phrase)
            .OrderByDescending(group => group.Key == AlreadyHoldsShard)
            .Select(group => group.Key.WithCount(group.Count()));
        var advice = phrases.Contains(AwaitsGroup)
            ? " " + Wording.ToSentence(MessageCode.GroupNotVerified.With(wait.Shard.Id))
            : "";
        return $"No eligible worker: {string.Join(", ", counts)}.{advice}";
    }

    private static CodedMessage? FindRefusal(
        PlacementSnapshot snapshot, PlacementContext context, Wait wait, Worker worker)
    {
        if (wait.Shard.IsHost(worker.Id))
        {
            return MessageCode.WorkersHavingShard.With();
        }

        var sourceId = wait.WorkerId;
        if (!Topology.IsBelowNeighbourLimit(snapshot, wait.Shard, worker, sourceId, wait.NeighbourLimit))
        {
            return MessageCode.WorkersTooClose.With();
        }

        var request = new PlacementRequest(context, worker, wait.Shard, wait.Kind, sourceId);
        return DeciderChain.FindObjectingDecider(request)?.ShortReason;
    }

    private static Phrase Describe(CodedMessage refusal, Worker worker) => refusal.Code switch
    {
        MessageCode.WorkersHavingShard => AlreadyHoldsShard,
        MessageCode.WorkersAwaitingGroup => AwaitsGroup,
        MessageCode.WorkersFormerMembers => new(
            "is a former member without 'rejoin' (change 16)", "are former members without 'rejoin' (change 16)"),
        // A new replica on this worker might not receive the shard's data.
        MessageCode.WorkersWithoutCopy => new("might get an empty copy", "might get an empty copy"),
        MessageCode.WorkersWithFullDisk or MessageCode.WorkersWithoutSpace => WithHasOrHave("too little disk space"),
        MessageCode.WorkersWithFullList => WithHasOrHave("a full assignment list"),
        MessageCode.WorkersThatFailed => new("recently failed to start a shard", "recently failed to start a shard"),
        MessageCode.WorkersAgainstRules => WithIsOrAre("excluded by the collection's rules"),
        // WorkersStaying means that the worker is being taken out of service, so it gets no new replicas.
        MessageCode.WorkersStaying when worker.IsDraining => WithIsOrAre("draining"),
        MessageCode.WorkersStaying => WithIsOrAre("in maintenance"),
        // WorkersOfAnotherHistory means that the worker's data does not match this cluster's state.
        MessageCode.WorkersOfAnotherHistory
            or MessageCode.WorkersUnhealthy
            or MessageCode.WorkersJoining
            or MessageCode.WorkersHanging => WithIsOrAre(HealthNames.Of(HealthOf.Worker(worker))),
        _ => WithIsOrAre(refusal.ToString()),
    };

    private static Phrase WithHasOrHave(string noun) => new("has " + noun, "have " + noun);

    private static Phrase WithIsOrAre(string adjective) => new("is " + adjective, "are " + adjective);

    // The words that follow a number of workers, as in "1 is draining" and "2 are draining".
    private readonly record struct Phrase(string Singular, string Plural)
    {
        public string WithCount(int count) => count == 1 ? $"1 {Singular}" : InvariantText.Of($"{count} {Plural}");
    }
}
