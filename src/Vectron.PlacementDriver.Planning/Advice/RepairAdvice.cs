using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Messages;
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
        var needsByHelp = shards.Select(shard => (Shard: shard, Need: context.Repairs.FindNeedForOperator(shard)))
            .Where(each => each.Need is not null)
            .ToLookup(each => NamesCommand(each.Need!));
        var advice = new List<AdviceText>();
        if (needsByHelp[true].ToArray() is [var first, ..] asking)
        {
            var example = new AdviceText(first.Need!.ToString(), GetCommand([first.Shard]).Commands);
            var spansCollections = asking.Any(each => each.Shard.Collection != first.Shard.Collection);
            var forAll = ". For all collections, run " + ShellCommand.Of("repair --all");
            advice.Add(spansCollections ? example + forAll : example);
        }

        advice.AddRange(needsByHelp[false].Take(1).Select(each => (AdviceText)each.Need!.ToString()));
        return advice.Count > 0
            ? AdviceText.Join("; ", advice)
            : "the driver repairs that by itself; run " + ShellCommand.Of("moves") + " to follow it";
    }

    private static bool NamesCommand(CodedMessage need) => need.Code
        is MessageCode.RepairMayLoseWrites
        or MessageCode.RepairNeedsRequest
        or MessageCode.RepairOfOldMark
        or MessageCode.RepairOfRelapse
        or MessageCode.RepairNeedsSpare;
}
