using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Reads and writes the hashes in <c>CompareState</c> messages. Nodes of the first release assume that every hash in
/// the original fields has version 1. Newer hash versions therefore use separate fields, which those nodes ignore.
/// </summary>
internal static class DigestFields
{
    private const int OriginalVersion = StateHash.WholeSnapshotVersion;

    /// <summary>Converts a digest to a state hash.</summary>
    public static StateHash ToStateHash(StateDigest digest)
    {
        // Messages omit the original version (1), so it arrives as 0.
        var version = Math.Max(OriginalVersion, (int)digest.Version);
        return new StateHash(version, digest.Hash);
    }

    /// <summary>Adds a hash to a response.</summary>
    public static void Add(CompareStateResponse response, long index, StateHash hash)
    {
        var digests = hash.Version == OriginalVersion ? response.Digests : response.VersionedDigests;
        digests.Add(CreateDigest(index, hash));
    }

    /// <summary>Builds the request that makes a node check its state against the majority's hash (the verdict).</summary>
    public static CompareStateRequest CreateVerdictRequest(long index, StateHash hash)
    {
        var digest = CreateDigest(index, hash);
        return hash.Version == OriginalVersion
            ? new CompareStateRequest { Verdict = digest }
            : new CompareStateRequest { VersionedVerdict = digest };
    }

    /// <summary>Returns the majority's hash in a request, or null if the request carries none.</summary>
    public static StateDigest? FindVerdict(CompareStateRequest request) => request.VersionedVerdict ?? request.Verdict;

    private static StateDigest CreateDigest(long index, StateHash hash)
    {
        var digest = new StateDigest { Index = index, Hash = hash.Hash };
        if (hash.Version != OriginalVersion)
        {
            digest.Version = (uint)hash.Version;
        }

        return digest;
    }
}
