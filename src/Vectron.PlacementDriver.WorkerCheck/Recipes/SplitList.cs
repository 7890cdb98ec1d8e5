using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>Changes one worker's list as the driver does in the steps of a split. Shard 1 is the origin.</summary>
internal sealed class SplitList(DriverRecord worker)
{
    public const ulong OriginId = 1;

    private ulong lastId = OriginId;

    public ListedShard Origin => worker.Shards[OriginId];

    public ListedShard[] Successors => [.. worker.Shards.Values.Where(shard => shard.Id != OriginId)];

    public void Found() => worker.List(
        new ListedShard(OriginId, ListedShard.Euclidean, [worker], Bootstrap: true) { Range = new(0, ulong.MaxValue) });

    /// <summary>Lists new successors, in place of any earlier ones.</summary>
    public void Begin(int parts)
    {
        var successors = KeyRange.SplitWhole(parts).Select(range => Origin with
        {
            Id = ++lastId,
            Epoch = ListedShard.FirstEpoch,
            Range = range,
            Origin = OriginId,
            Bootstrap = true,
        });
        worker.ReplaceList([Origin, .. successors]);
    }

    /// <summary>Notes that all listed groups exist, so that a restart founds none.</summary>
    public void EndBootstrap() =>
        worker.ReplaceList(worker.Shards.Values.Select(shard => shard with { Bootstrap = false }));

    public void Seal() => worker.List(Origin with { Epoch = Origin.Epoch + 1, IsSealed = true });

    /// <summary>Goes back to the list before <see cref="Seal"/>, which a member has whose next list is late.</summary>
    public void WithholdSeal() => worker.List(Origin with { Epoch = Origin.Epoch - 1, IsSealed = false });

    public void CallOff() =>
        worker.ReplaceList([Origin with { Epoch = Origin.Epoch + 1, IsSealed = false }, .. Successors.Select(Retire)]);

    public void ChangeRoutes() =>
        worker.ReplaceList([Retire(Origin), .. Successors.Select(shard => shard with { Origin = null })]);

    public void DropOrigin() => worker.ReplaceList(Successors);

    private static ListedShard Retire(ListedShard shard) => shard with { Epoch = shard.Epoch + 1, IsRetiring = true };
}
