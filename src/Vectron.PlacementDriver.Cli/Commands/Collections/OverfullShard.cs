using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>A shard with more replicas than its factor, because the factor was lowered or a replica moves.</summary>
/// <param name="Copies">What the driver knows about its copies.</param>
/// <param name="View">Its replicas and its move.</param>
/// <param name="Factor">The replication factor.</param>
internal sealed record OverfullShard(ShardCopies Copies, ShardView View, int Factor)
{
    /// <summary>Whether it has too many replicas even without the extra one of a move.</summary>
    public bool HasSurplus => View.Replicas.Count - (HasExtraReplicaOfMove ? 1 : 0) > Factor;

    /// <summary>Whether its move may keep the source until a scrub has proven a copy.</summary>
    /// <remarks>A target that is still catching up has an obstacle, so no scrub could compare it yet.</remarks>
    public bool MayAwaitProof => HasExtraReplicaOfMove
        && !Copies.Copies.Any(copy => copy.WorkerId == View.Move.TargetWorkerId && copy.Obstacle.Length > 0)
        && Copies.Copies.Any(copy => !copy.SearchOnly && !copy.Proven);

    private bool HasExtraReplicaOfMove => View.Move switch
    {
        null => false,

        // A rule move that is rolled back has no target. Its source is the replica that it had added.
        { TargetWorkerId: 0 } move => move.Kind == "rule move" && View.Replicas.Contains(move.SourceWorkerId),
        var move => View.Replicas.Contains(move.SourceWorkerId) && View.Replicas.Contains(move.TargetWorkerId),
    };
}
