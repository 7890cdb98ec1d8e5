using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <content>
/// Handles collections that other clients create and delete during a run. If a shard unexpectedly appears in an
/// assignment list or disappears from the list, the run asks the driver about the shard's collection. The driver's
/// answer takes precedence, because it is newer than the list.
/// </content>
internal sealed partial class ObservedCluster
{
    private readonly Dictionary<string, int> versions = new(StringComparer.Ordinal);

    /// <summary>The number of deletions seen so far.</summary>
    public int Retirements { get; private set; }

    /// <summary>
    /// A counter that grows each time the driver says whether a collection exists. If it changes during a call, that
    /// call's answer may be outdated.
    /// </summary>
    public int VersionOf(string name) => versions.GetValueOrDefault(name);

    /// <summary>
    /// Returns the collections whose shards unexpectedly appear in an assignment list or disappear from it. Ask the
    /// driver about these collections before checking the list.
    /// </summary>
    public ImmutableSortedSet<string> CollectionsToVerify(HeartbeatRequest heartbeat, ReceivedAssignments list)
    {
        if (list.Items.IsEmpty)
        {
            return [];
        }

        var unknown = list.Items.Where(item => !Retired.ContainsKey(item.ShardId) && !IsKnown(item)).Select(item => item.Collection);
        if (Sender(heartbeat) is not { } sender)
        {
            return [.. unknown];
        }

        var listed = list.Items.Select(item => item.ShardId).ToHashSet();
        var dropped = sender.LastList.Values
            .Where(item => !listed.Contains(item.ShardId)
                && !Reshaped.Contains(item.ShardId)
                && Existing(item.Collection)?.ShardIds.Contains(item.ShardId) == true
                && Shards[item.ShardId].Replicas.Contains(sender.Id))
            .Select(item => item.Collection);
        return [.. unknown, .. dropped];
    }

    /// <summary>Records the driver's answer that a collection exists.</summary>
    /// <returns>The shards of an earlier collection with the same name, which must have been deleted.</returns>
    public ImmutableArray<ulong> RecordExists(GetCollectionStatusResponse status)
    {
        versions[status.Name] = VersionOf(status.Name) + 1;
        var known = Collections.GetValueOrDefault(status.Name);
        var currentShards = status.Shards.Select(shard => (ulong)shard.ShardId).ToHashSet();
        ImmutableArray<ulong> replaced = [.. known?.ShardIds.Where(id => !currentShards.Contains(id) && !Reshaped.Contains(id) && !Retired.ContainsKey(id)) ?? []];
        if (known is null or { Deleted: true } || known.Dimension != status.Dimension || known.Distance != status.Distance)
        {
            Collections[status.Name] = known = new ObservedCollection(status.Name, status.Dimension, status.Distance);
        }

        known.Uncertain = false;
        known.ShardsComplete = true;
        known.ShardIds.ExceptWith(replaced);
        known.ShardIds.UnionWith(currentShards);
        Retire(replaced);
        return replaced;
    }

    /// <summary>Records the driver's answer that a collection does not exist.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="listed">The collection's shards, taken from an assignment list that arrived before this call was sent.</param>
    /// <returns>The collection's shards that were not yet known to be deleted.</returns>
    public ImmutableArray<ulong> RecordDeleted(string name, IEnumerable<ulong> listed)
    {
        versions[name] = VersionOf(name) + 1;
        var known = Collections.GetValueOrDefault(name);
        ImmutableArray<ulong> gone = [.. (known?.ShardIds ?? []).Union(listed).Where(id => !Retired.ContainsKey(id))];
        if (known is not null)
        {
            known.Deleted = true;
            known.Uncertain = false;
        }

        Retire(gone);
        return gone;
    }

    private bool IsKnown(Assignment item) => Collections.GetValueOrDefault(item.Collection) is { Deleted: false } collection
        && collection.Dimension == item.Dimension
        && collection.Distance == item.Distance;

    // Use only an epoch that was seen while the collection existed. An assignment list may have shown the raised epoch
    // before this run learned of the deletion.
    private void Retire(IReadOnlyCollection<ulong> shards)
    {
        if (shards.Count == 0)
        {
            return;
        }

        Retirements++;
        foreach (var id in shards)
        {
            Retired[id] = new Retirement(Math.Max(1, Shards.GetValueOrDefault(id)?.ServedEpoch ?? 0), Retirements);
        }
    }
}
