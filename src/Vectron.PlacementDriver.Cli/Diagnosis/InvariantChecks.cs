using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Checks the invariants of the driver's state, as far as that state is visible to clients.</summary>
internal static class InvariantChecks
{
    private const string Remedy = "keep the nodes' data directories and report this";

    /// <summary>Checks the key ranges and replicas in one node's state.</summary>
    public static IEnumerable<DoctorFinding> Run(ClusterPicture picture)
    {
        var keyFindings = CheckKeyRanges(picture.Collections.Values, picture.Shards.Values);
        var replicaFindings = picture.Shards.Values
            .Where(shard => !shard.Retiring)
            .SelectMany(shard => CheckReplicas(picture, shard));
        return keyFindings.Concat(replicaFindings);
    }

    /// <summary>Checks that each key of each collection belongs to one shard. Reads the shards only once.</summary>
    public static IEnumerable<DoctorFinding> CheckKeyRanges(
        IEnumerable<CollectionView> collections, IEnumerable<ShardView> shards)
    {
        var servingShards = shards
            .Where(shard => !shard.Retiring && !shard.Forming)
            .ToLookup(shard => shard.Collection, StringComparer.Ordinal);
        return collections.SelectMany(collection => CheckCollection(collection, servingShards[collection.Name]));
    }

    /// <summary>Compares the states of two nodes.</summary>
    /// <param name="nodeName">The name of the node to check, for messages.</param>
    /// <param name="picture">The state of the node to check.</param>
    /// <param name="referenceName">The name of the reference node, for messages.</param>
    /// <param name="reference">The state of the reference node.</param>
    /// <remarks>
    /// At the same revision, the states must be equal. At different revisions, only the cluster id and the shards with
    /// equal epochs are compared.
    /// </remarks>
    public static IEnumerable<DoctorFinding> Compare(
        string nodeName, ClusterPicture picture, string referenceName, ClusterPicture reference)
    {
        if (picture.ClusterUid != reference.ClusterUid)
        {
            yield return CreateError(
                Checks.Verify.NodesDiffer,
                $"{nodeName} belongs to cluster {picture.ClusterUid}, "
                + $"but {referenceName} belongs to {reference.ClusterUid}");
            yield break;
        }

        var isSameRevision = picture.Revision == reference.Revision;
        foreach (var shard in picture.Shards.Values)
        {
            var counterpart = reference.Shards.GetValueOrDefault(shard.ShardId);
            if (counterpart is not null && Contradicts(shard, counterpart, isSameRevision))
            {
                yield return CreateError(
                    Checks.Verify.NodesDiffer,
                    $"shard {shard.ShardId} at epoch {shard.Epoch} "
                    + $"is not the same on {nodeName} as on {referenceName}");
            }
        }

        if (!isSameRevision)
        {
            yield break;
        }

        foreach (var worker in picture.Workers.Values)
        {
            var counterpart = reference.Workers.GetValueOrDefault(worker.WorkerId);
            if (counterpart is not null && counterpart.RaftAddress != worker.RaftAddress)
            {
                yield return CreateError(
                    Checks.Verify.NodesDiffer,
                    $"worker {worker.WorkerId} is at {worker.RaftAddress} according to {nodeName}, "
                    + $"but at {counterpart.RaftAddress} according to {referenceName}");
            }
        }

        if (!HaveSameEntities(picture, reference))
        {
            yield return CreateError(
                Checks.Verify.NodesDiffer,
                $"{nodeName} and {referenceName} do not have the same workers, collections and shards "
                + $"at revision {picture.Revision}");
        }
    }

    private static bool Contradicts(ShardView shard, ShardView counterpart, bool isSameRevision)
    {
        var hasSameEpoch = shard.Epoch == counterpart.Epoch;
        var hasSamePlacement = shard.Replicas.Equals(counterpart.Replicas)
            && shard.KeyRangeStart == counterpart.KeyRangeStart
            && shard.KeyRangeEnd == counterpart.KeyRangeEnd
            && shard.Collection == counterpart.Collection;
        if (isSameRevision)
        {
            var isIdentical = hasSameEpoch && hasSamePlacement && shard.LeaderId == counterpart.LeaderId;
            return !isIdentical;
        }

        // The placement may change between revisions, but only together with the epoch.
        return hasSameEpoch && !hasSamePlacement;
    }

    private static bool HaveSameEntities(ClusterPicture picture, ClusterPicture reference) =>
        picture.Shards.Keys.SequenceEqual(reference.Shards.Keys)
        && picture.Workers.Keys.SequenceEqual(reference.Workers.Keys)
        && picture.Collections.Keys.SequenceEqual(reference.Collections.Keys);

    private static IEnumerable<DoctorFinding> CheckCollection(CollectionView collection, IEnumerable<ShardView> shards)
    {
        var expectedStart = 0UL;
        var coversLastKey = false;
        foreach (var shard in shards.OrderBy(shard => shard.KeyRangeStart))
        {
            // No range can follow the range that covers the last key.
            var followsPreviousRange = !coversLastKey && shard.KeyRangeStart == expectedStart;
            var isReversed = shard.KeyRangeEnd < shard.KeyRangeStart;
            if (!followsPreviousRange || isReversed)
            {
                yield return CreateError(
                    Checks.Verify.KeyRanges,
                    $"the key range of shard {shard.ShardId} of {collection.Name} begins at {shard.KeyRangeStart:x16}, "
                    + $"not at {expectedStart:x16}, so there is a gap or an overlap");
            }

            coversLastKey = shard.KeyRangeEnd == ulong.MaxValue;
            expectedStart = shard.KeyRangeEnd + 1;
        }

        if (!coversLastKey)
        {
            yield return CreateError(
                Checks.Verify.KeyRanges, $"the key ranges of {collection.Name} end before the last key");
        }
    }

    private static IEnumerable<DoctorFinding> CheckReplicas(ClusterPicture picture, ShardView shard)
    {
        var hasDuplicates = shard.Replicas.Distinct().Count() != shard.Replicas.Count;
        if (shard.Replicas.Count == 0 || hasDuplicates)
        {
            var workerIds = string.Join(", ", shard.Replicas);
            yield return CreateError(
                Checks.Verify.Replicas, $"shard {shard.ShardId} has no replicas, or two on one worker: [{workerIds}]");
        }

        foreach (var worker in shard.Replicas.Where(worker => !picture.Workers.ContainsKey(worker)))
        {
            yield return CreateError(
                Checks.Verify.Replicas, $"shard {shard.ShardId} is on worker {worker}, which does not exist");
        }

        var hasLeader = shard.LeaderId != 0;
        var isLedByNonReplica = hasLeader && !shard.Replicas.Contains(shard.LeaderId);

        // During a move, the source or the target may lead without being listed as a replica.
        if (isLedByNonReplica && shard.Move is null)
        {
            yield return CreateError(
                Checks.Verify.ShardLeader,
                $"shard {shard.ShardId} is led by worker {shard.LeaderId}, which is not one of its replicas");
        }
    }

    private static DoctorFinding CreateError(CheckDefinition check, string problem) =>
        new(DoctorSeverity.Error, check.Name, problem, Remedy);
}
