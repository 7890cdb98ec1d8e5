using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Checks the invariants of the driver's state, as far as that state is visible to clients.</summary>
internal static class InvariantChecks
{
    private const string Remedy = "keep the nodes' data directories and report this";

    /// <summary>Checks the key ranges and replicas in one node's state.</summary>
    public static IEnumerable<DoctorFinding> Run(ClusterPicture picture) => picture.Collections.Values
        .SelectMany(collection => CheckKeyRanges(collection, GetServingShards(picture, collection.Name)))
        .Concat(picture.Shards.Values.Where(shard => !shard.Retiring).SelectMany(shard => CheckReplicas(picture, shard)));

    /// <summary>Compares the states of two nodes.</summary>
    /// <param name="nodeName">The name of the node to check, for messages.</param>
    /// <param name="picture">The state of the node to check.</param>
    /// <param name="referenceName">The name of the reference node, for messages.</param>
    /// <param name="reference">The state of the reference node.</param>
    /// <remarks>
    /// At the same revision, the states must be equal. At different revisions, only the cluster id and the shards with
    /// equal epochs are compared.
    /// </remarks>
    public static IEnumerable<DoctorFinding> Compare(string nodeName, ClusterPicture picture, string referenceName, ClusterPicture reference)
    {
        if (picture.ClusterUid != reference.ClusterUid)
        {
            return [CreateMismatchFinding($"{nodeName} belongs to cluster {picture.ClusterUid}, but {referenceName} belongs to {reference.ClusterUid}")];
        }

        var isSameRevision = picture.Revision == reference.Revision;
        var shardFindings = picture.Shards.Values
            .Where(shard => Differs(shard, reference.Shards.GetValueOrDefault(shard.ShardId), isSameRevision))
            .Select(shard => CreateMismatchFinding($"shard {shard.ShardId} at epoch {shard.Epoch} is not the same on {nodeName} as on {referenceName}"));
        if (!isSameRevision)
        {
            return shardFindings;
        }

        var workerFindings = picture.Workers.Values
            .Where(worker => Differs(worker, reference.Workers.GetValueOrDefault(worker.WorkerId)))
            .Select(worker => CreateMismatchFinding($"worker {worker.WorkerId} is at {worker.RaftAddress} according to {nodeName}, but at {reference.Workers[worker.WorkerId].RaftAddress} according to {referenceName}"));
        var findings = shardFindings.Concat(workerFindings);
        if (HaveSameKeys(picture, reference))
        {
            return findings;
        }

        return findings.Append(CreateMismatchFinding(
            $"{nodeName} and {referenceName} do not have the same workers, collections and shards "
            + $"at revision {picture.Revision}"));
    }

    private static bool Differs(ShardView shard, ShardView? counterpart, bool isSameRevision)
    {
        if (counterpart is null)
        {
            return false;
        }

        var hasSameEpoch = shard.Epoch == counterpart.Epoch;
        var hasSamePlacement = shard.Replicas.Equals(counterpart.Replicas)
            && shard.KeyRangeStart == counterpart.KeyRangeStart
            && shard.KeyRangeEnd == counterpart.KeyRangeEnd
            && shard.Collection == counterpart.Collection;
        if (isSameRevision)
        {
            return !hasSameEpoch || !hasSamePlacement || shard.LeaderId != counterpart.LeaderId;
        }

        return hasSameEpoch && !hasSamePlacement;
    }

    private static bool Differs(WorkerView worker, WorkerView? counterpart) =>
        counterpart is not null && counterpart.RaftAddress != worker.RaftAddress;

    private static bool HaveSameKeys(ClusterPicture picture, ClusterPicture reference) =>
        picture.Shards.Keys.SequenceEqual(reference.Shards.Keys)
        && picture.Workers.Keys.SequenceEqual(reference.Workers.Keys)
        && picture.Collections.Keys.SequenceEqual(reference.Collections.Keys);

    private static ShardView[] GetServingShards(ClusterPicture picture, string collection) =>
    [
        .. picture.Shards.Values
            .Where(shard => shard.Collection == collection && !shard.Retiring && !shard.Forming)
            .OrderBy(shard => shard.KeyRangeStart),
    ];

    private static IEnumerable<DoctorFinding> CheckKeyRanges(CollectionView collection, ShardView[] shards)
    {
        var expectedStart = 0UL;
        var coversLastKey = false;
        foreach (var shard in shards)
        {
            if (coversLastKey || shard.KeyRangeStart != expectedStart || shard.KeyRangeEnd < shard.KeyRangeStart)
            {
                yield return new DoctorFinding(
                    DoctorSeverity.Error, "keys", $"the key range of shard {shard.ShardId} of {collection.Name} begins at {shard.KeyRangeStart:x16}, not at {expectedStart:x16}, so there is a gap or an overlap", Remedy);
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

    private static IEnumerable<DoctorFinding> CheckReplicas(ClusterPicture picture, ShardView shard)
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

    private static DoctorFinding CreateMismatchFinding(string description) => new(DoctorSeverity.Error, "nodes-differ", description, Remedy);
}
