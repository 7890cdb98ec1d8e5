using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Reads and writes the hashes in <c>CompareState</c> messages. Nodes of the first release assume that every hash in
/// the original fields has version 1. Newer hash versions therefore use separate fields, which those nodes ignore.
/// </summary>
internal static class DigestFields
{
    /// <summary>Reads a hash.</summary>
    public static StateHash HashOf(StateDigest digest) => new(Math.Max(StateHash.WholeSnapshot, (int)digest.Version), digest.Hash);

    /// <summary>Adds a hash to an answer.</summary>
    public static void Add(CompareStateResponse response, long index, StateHash hash) =>
        (hash.Version == StateHash.WholeSnapshot ? response.Digests : response.VersionedDigests).Add(Digest(index, hash));

    /// <summary>Builds the request that makes a node check its state against the majority's hash.</summary>
    public static CompareStateRequest ToVerdict(long index, StateHash hash) => hash.Version == StateHash.WholeSnapshot
        ? new CompareStateRequest { Verdict = Digest(index, hash) }
        : new CompareStateRequest { VersionedVerdict = Digest(index, hash) };

    private static StateDigest Digest(long index, StateHash hash) =>
        new() { Index = index, Hash = hash.Hash, Version = hash.Version == StateHash.WholeSnapshot ? 0 : (uint)hash.Version };
}
