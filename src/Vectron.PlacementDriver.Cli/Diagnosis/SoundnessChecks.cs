using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Checks the invariants of the driver's state, as a client sees that state.</summary>
internal static class SoundnessChecks
{
    private const string Remedy = "keep the nodes' data directories and report this";

    /// <summary>Checks a state.</summary>
    public static IEnumerable<DoctorFinding> Run(ClusterPicture picture) => picture.Collections.Values
        .SelectMany(collection => Keys(collection, ServingShardsOf(picture, collection.Name)))
        .Concat(picture.Shards.Values.Where(shard => !shard.Retiring).SelectMany(shard => Replicas(picture, shard)));

    /// <summary>Compares the states of two nodes.</summary>
    /// <param name="node">The first node's name, for messages.</param>
    /// <param name="picture">The first node's state.</param>
    /// <param name="other">The other node's name, for messages.</param>
    /// <param name="reference">The other node's state.</param>
    /// <remarks>
    /// At the same revision, the states must be equal. At different revisions, only the cluster id and the shards with
    /// equal epochs are compared.
    /// </remarks>
    public static IEnumerable<DoctorFinding> Compare(string node, ClusterPicture picture, string other, ClusterPicture reference)
    {
        if (picture.ClusterUid != reference.ClusterUid)
        {
            return [MismatchFinding($"{node} belongs to cluster {picture.ClusterUid}, but {other} belongs to {reference.ClusterUid}")];
        }

        var isSameRevision = picture.Revision == reference.Revision;
        var shards = picture.Shards.Values
            .Where(shard => reference.Shards.GetValueOrDefault(shard.ShardId) is { } counterpart
                && (shard.Epoch == counterpart.Epoch || isSameRevision)
                && (!shard.Replicas.Equals(counterpart.Replicas)
                    || (shard.KeyRangeStart, shard.KeyRangeEnd, shard.Collection) != (counterpart.KeyRangeStart, counterpart.KeyRangeEnd, counterpart.Collection)
                    || (isSameRevision && (shard.LeaderId, shard.Epoch) != (counterpart.LeaderId, counterpart.Epoch))))
            .Select(shard => MismatchFinding($"shard {shard.ShardId} at epoch {shard.Epoch} is not the same on {node} as on {other}"));
        var workers = picture.Workers.Values
            .Where(worker => reference.Workers.GetValueOrDefault(worker.WorkerId) is { } counterpart
                && (counterpart.RaftAddress != worker.RaftAddress) && isSameRevision)
            .Select(worker => MismatchFinding($"worker {worker.WorkerId} is at {worker.RaftAddress} according to {node}, but at {reference.Workers[worker.WorkerId].RaftAddress} according to {other}"));
        var membershipFindings = isSameRevision && !(picture.Shards.Keys.SequenceEqual(reference.Shards.Keys)
            && picture.Workers.Keys.SequenceEqual(reference.Workers.Keys)
            && picture.Collections.Keys.SequenceEqual(reference.Collections.Keys))
            ? [MismatchFinding($"{node} and {other} do not have the same workers, collections and shards at revision {picture.Revision}")]
            : Array.Empty<DoctorFinding>();
        return shards.Concat(workers).Concat(membershipFindings);
    }

    private static ShardView[] ServingShardsOf(ClusterPicture picture, string collection) =>
    [
        .. picture.Shards.Values
            .Where(shard => shard.Collection == collection && !shard.Retiring && !shard.Forming)
            .OrderBy(shard => shard.KeyRangeStart),
    ];

    private static IEnumerable<DoctorFinding> Keys(CollectionView collection, ShardView[] shards)
    {
        var expectedStart = 0UL;
        var coversLastKey = false;
        foreach (var shard in shards)
        {
            if (coversLastKey || shard.KeyRangeStart != expectedStart || shard.KeyRangeEnd < shard.KeyRangeStart)
            {
                yield return new DoctorFinding(
                    DoctorSeverity.Error, "keys", $"the key range of shard {shard.ShardId} of {collection.Name} begins at {shard.KeyRangeStart:x16}, not at {expectedStart:x16}: a gap or an overlap", Remedy);
            }

            coversLastKey = shard.KeyRangeEnd == ulong.MaxValue;
            expectedStart = shard.KeyRangeEnd + 1;
        }

        if (!coversLastKey)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error, "keys", $"the key ranges of {collection.Name} end before the last key", Remedy);
        }
    }

    private static IEnumerable<DoctorFinding> Replicas(ClusterPicture picture, ShardView shard)
    {
        if (shard.Replicas.Count == 0 || shard.Replicas.Distinct().Count() != shard.Replicas.Count)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error, "replicas", $"shard {shard.ShardId} has no replicas, or two on one worker: [{string.Join(", ", shard.Replicas)}]", Remedy);
        }

        foreach (var worker in shard.Replicas.Where(worker => !picture.Workers.ContainsKey(worker)))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error, "replicas", $"shard {shard.ShardId} is on worker {worker}, which does not exist", Remedy);
        }

        if (shard.LeaderId != 0 && !shard.Replicas.Contains(shard.LeaderId) && shard.Move is null)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error, "leader", $"shard {shard.ShardId} is led by worker {shard.LeaderId}, which is not one of its replicas", Remedy);
        }
    }

    private static DoctorFinding MismatchFinding(string description) => new(DoctorSeverity.Error, "nodes-differ", description, Remedy);
}
