using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Reads and writes the hashes in <c>CompareState</c> messages. Nodes of the first release assume that every hash in
/// the original fields has version 1. Newer hash versions therefore use separate fields, which those nodes ignore.
/// </summary>
internal static class DigestFields
{
    /// <summary>Converts a digest to a state hash. Messages omit version 1, so it arrives as 0.</summary>
    public static StateHash ToStateHash(StateDigest digest) => new(Math.Max(StateHash.WholeSnapshotVersion, (int)digest.Version), digest.Hash);

    /// <summary>Adds a hash to a response.</summary>
    public static void Add(CompareStateResponse response, long index, StateHash hash) =>
        (hash.Version == StateHash.WholeSnapshotVersion ? response.Digests : response.VersionedDigests).Add(CreateDigest(index, hash));

    /// <summary>Builds the request that makes a node check its state against the majority's hash (the verdict).</summary>
    public static CompareStateRequest CreateVerdictRequest(long index, StateHash hash) => hash.Version == StateHash.WholeSnapshotVersion
        ? new CompareStateRequest { Verdict = CreateDigest(index, hash) }
        : new CompareStateRequest { VersionedVerdict = CreateDigest(index, hash) };

    private static StateDigest CreateDigest(long index, StateHash hash) =>
        new() { Index = index, Hash = hash.Hash, Version = hash.Version == StateHash.WholeSnapshotVersion ? 0 : (uint)hash.Version };
}
