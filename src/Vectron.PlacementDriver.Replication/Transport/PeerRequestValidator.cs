using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Validates requests from peers, so that an invalid request is refused before it changes anything.</summary>
internal static class PeerRequestValidator
{
    // Far above any real index or term, and small enough that arithmetic cannot overflow.
    private const long MaxIndexOrTerm = 1L << 56;

    private const int MaxConfigurationBytes = 1 << 20;

    /// <summary>Checks a request for a vote or pre-vote.</summary>
    /// <exception cref="RpcException">INVALID_ARGUMENT, naming the field.</exception>
    public static void Validate(VoteRequest request)
    {
        RequireRange("term", request.Term, 0, MaxIndexOrTerm);
        RequireRange("last_index", request.LastIndex, 0, MaxIndexOrTerm);
        RequireRange("last_term", request.LastTerm, 0, request.Term);
        RequireRange("configuration_version", request.ConfigurationVersion, 0, MaxIndexOrTerm);
        var carriesMemberList = request.ConfigurationVersion > 0;
        if (carriesMemberList)
        {
            RequireValidConfiguration(request.Configuration.Span);
        }
    }

    /// <summary>Checks a request to append entries.</summary>
    /// <exception cref="RpcException">INVALID_ARGUMENT, naming the field.</exception>
    public static void Validate(AppendEntriesRequest request)
    {
        RequireRange("term", request.Term, 1, MaxIndexOrTerm);
        RequireRange("prev_index", request.PrevIndex, 0, MaxIndexOrTerm);
        RequireRange("prev_term", request.PrevTerm, 0, request.Term);
        RequireRange("commit_index", request.CommitIndex, 0, MaxIndexOrTerm);
        RequireRange("sequence", request.Sequence, 1, long.MaxValue);
        var previousTerm = request.PrevTerm;
        for (var i = 0; i < request.Entries.Count; i++)
        {
            var entry = request.Entries[i];
            RequireRange($"entries[{i}].term", entry.Term, min: previousTerm, max: request.Term);
            previousTerm = entry.Term;
            if (entry.IsConfiguration && !entry.Data.IsEmpty)
            {
                RequireDecodableMemberList($"entries[{i}].data", entry.Data.Span);
            }
        }
    }

    /// <summary>Checks the header of a snapshot.</summary>
    /// <exception cref="RpcException">INVALID_ARGUMENT, naming the field.</exception>
    public static void Validate(SnapshotHeader header, long maxSnapshotBytes)
    {
        RequireRange("term", header.Term, 1, MaxIndexOrTerm);
        RequireRange("snapshot_index", header.SnapshotIndex, 1, MaxIndexOrTerm);
        RequireRange("snapshot_term", header.SnapshotTerm, 0, header.Term);
        RequireRange("length", header.Length, SnapshotFileHeader.Size, maxSnapshotBytes);
        RequireRange("configuration_version", header.ConfigurationVersion, 0, MaxIndexOrTerm);
        RequireValidConfiguration(header.Configuration.Span);
    }

    /// <summary>Creates an INVALID_ARGUMENT error with a reason.</summary>
    public static RpcException CreateInvalidArgumentError(string reason) => new(new Status(StatusCode.InvalidArgument, reason));

    private static void RequireRange(string field, long value, long min, long max)
    {
        if (value < min || value > max)
        {
            throw CreateInvalidArgumentError($"{field} is {value}, but must be between {min} and {max}");
        }
    }

    private static void RequireValidConfiguration(ReadOnlySpan<byte> members)
    {
        RequireRange("configuration length", members.Length, 1, MaxConfigurationBytes);
        RequireDecodableMemberList("configuration", members);
    }

    private static void RequireDecodableMemberList(string field, ReadOnlySpan<byte> bytes)
    {
        try
        {
            _ = MemberConfiguration.Decode(bytes, field);
        }
        catch (DataDirectoryException e)
        {
            throw CreateInvalidArgumentError(e.MessageWithoutAdvice);
        }
    }
}
