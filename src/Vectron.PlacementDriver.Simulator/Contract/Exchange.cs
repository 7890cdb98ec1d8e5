using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>One call and its result.</summary>
internal sealed record Exchange
{
    /// <summary>The origin of the call, for reports: a line of a recording, or a simulated worker.</summary>
    public required string Source { get; init; }

    /// <summary>The RPC's name.</summary>
    public required string Method { get; init; }

    /// <summary>The address of the node that received the last attempt.</summary>
    public required string Node { get; init; }

    /// <summary>The request.</summary>
    public required IMessage Request { get; init; }

    /// <summary>The response; null unless <see cref="Status"/> is OK.</summary>
    public IMessage? Response { get; init; }

    /// <summary>The status of the last attempt.</summary>
    public StatusCode Status { get; init; }

    /// <summary>The driver's error message if the status is not OK.</summary>
    public string ErrorDetail { get; init; } = "";

    /// <summary>How many times the call was sent.</summary>
    public int Attempts { get; init; } = 1;

    /// <summary>When the response arrived, measured from the start of the run.</summary>
    public TimeSpan CompletedAt { get; init; }

    /// <summary>
    /// The value of <see cref="ObservedCluster.DeletionCount"/> when the call was sent. The response need not reflect
    /// later deletions. The default value treats every deletion as earlier than the call, which suits runs that make
    /// one call at a time.
    /// </summary>
    public int DeletionCountAtSend { get; init; } = int.MaxValue;

    /// <summary>The response in the recording, if a recording is being replayed.</summary>
    public IMessage? RecordedResponse { get; init; }

    /// <summary>The assignment list of a heartbeat response; null for all other calls and for refused heartbeats.</summary>
    public ReceivedAssignments? Assignments { get; init; }

    /// <summary>The elements of <see cref="Assignments"/>; empty if there is no assignment list.</summary>
    public ImmutableArray<Assignment> AssignedShards => Assignments?.Items ?? [];

    /// <summary>Whether the call was retried. If so, an earlier attempt may already have taken effect.</summary>
    public bool WasRetried => Attempts > 1;

    /// <summary>A short description of the call, for reports.</summary>
    public string Location => $"{Source}: {Method} at {Node}";
}
