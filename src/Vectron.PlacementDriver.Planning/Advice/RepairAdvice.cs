using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Advice;

/// <summary>Tells an operator what to do about shards with damaged copies.</summary>
internal static class RepairAdvice
{
    /// <summary>The command that repairs these shards.</summary>
    public static AdviceText GetCommand(IEnumerable<Shard> shards) =>
        shards.Select(shard => shard.Collection).Distinct().Take(2).ToArray() is [var only]
            ? ShellCommand.Of("repair", only)
            : ShellCommand.Of("repair --all");

    /// <summary>Whether the shards' workers could fill a new copy.</summary>
    public static bool MayBePossible(PlacementSnapshot snapshot, IEnumerable<Shard> shards) =>
        shards.Any(shard => shard.Replicas.All(id => snapshot.Workers[id].HasFullSnapshots));

    /// <summary>Gives one example of the shards that need the command, and one of those that it cannot help.</summary>
    public static AdviceText ForMarkedShards(HealthContext context, IEnumerable<Shard> shards)
    {
        var needs = new List<(Shard Shard, RepairNeed Need)>();
        foreach (var shard in shards)
        {
            if (context.Repairs.FindNeedForOperator(shard) is { } need)
            {
                needs.Add((shard, need));
            }
        }

        if (needs.Count == 0)
        {
            return "the driver repairs that by itself; run " + ShellCommand.Of("moves") + " to follow it";
        }

        var advice = new List<AdviceText>();
        var awaitingRequest = needs.FindAll(each => each.Need.IsMetByRequest);
        if (awaitingRequest is [var first, ..])
        {
            var example = new AdviceText("", GetCommand([first.Shard]).Commands) + first.Need.Reason.ToAdvice();
            var spansCollections = awaitingRequest.Any(each => each.Shard.Collection != first.Shard.Collection);
            var forAll = ". For all collections, run " + ShellCommand.Of("repair --all");
            advice.Add(spansCollections ? example + forAll : example);
        }

        if (needs.FindAll(each => !each.Need.IsMetByRequest) is [var beyondHelp, ..])
        {
            advice.Add(beyondHelp.Need.Reason.ToAdvice());
        }

        return AdviceText.Join("; ", advice);
    }
}
