using Grpc.Core;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Request metadata and response trailers.</summary>
internal static class RpcMetadata
{
    /// <summary>Request header: how fresh a read must be, <see cref="Local"/> or <see cref="Linearizable"/>.</summary>
    public const string Consistency = "consistency";

    /// <summary>Consistency value: the read uses this node's own state, which may be stale.</summary>
    public const string Local = "local";

    /// <summary>Default consistency value: the read sees every write acknowledged before the call.</summary>
    public const string Linearizable = "linearizable";

    /// <summary>
    /// Request header: identifies a write across retries. The value is 1 to 128 printable ASCII characters without
    /// spaces.
    /// </summary>
    public const string IdempotencyKey = "idempotency-key";

    /// <summary>Request header: who claims to make a write, in at most 255 bytes.</summary>
    public const string ClaimedName = "vectron-claimed-name";

    /// <summary>
    /// Request header: names the client's connection to a proxy that sends the calls of many connections over one.
    /// </summary>
    public const string ClientConnection = "vectron-client-connection";

    /// <summary>Trailer: the log index of the state that the response is based on.</summary>
    public const string AppliedIndex = "vectron-applied-index";

    /// <summary>Trailer of a successful write: "true" or "false", whether it changed anything.</summary>
    public const string Changed = "vectron-changed";

    /// <summary>Trailer: the role of the node that answered, in lower case.</summary>
    public const string Role = "vectron-role";

    /// <summary>Trailer of a stale answer: the milliseconds since the node last knew that it was up to date.</summary>
    public const string Stale = "vectron-stale";

    /// <summary>Trailer of routes that were answered early, although the new collection's workers are still starting it.</summary>
    public const string Starting = "vectron-starting";

    /// <summary>Trailer of an UNAVAILABLE lookup: the node serves, but no replica is healthy.</summary>
    public const string NoReplica = "vectron-no-replica";

    /// <summary>Trailer of a failed write: <see cref="UnknownOutcome"/> if the write may have been applied.</summary>
    public const string Outcome = "vectron-outcome";

    /// <summary>Trailer of a leader-only call that reached a non-leader node: the leader's gRPC address.</summary>
    public const string Leader = "vectron-leader";

    /// <summary>Outcome value: the write may or may not have been applied.</summary>
    public const string UnknownOutcome = "unknown";

    /// <summary>Whether the caller asked for a local read, which may be stale.</summary>
    public static bool IsLocalReadRequested(ServerCallContext call) => GetSingleHeader(call, Consistency) switch
    {
        null or Linearizable => false,
        Local => true,
        var other => throw RpcStatus.InvalidArgument(
            $"metadata {Consistency} is {QuotedText.Of(other)}: must be {Local} or {Linearizable}"),
    };

    /// <summary>Throws INVALID_ARGUMENT if the consistency header is repeated or has an unknown value.</summary>
    public static void ValidateConsistency(ServerCallContext call) => _ = IsLocalReadRequested(call);

    /// <summary>Whether the caller named a consistency, instead of leaving the choice to the node.</summary>
    public static bool HasConsistency(ServerCallContext call) => GetSingleHeader(call, Consistency) is not null;

    /// <summary>The caller's idempotency key, or null.</summary>
    public static string? GetIdempotencyKey(ServerCallContext call) => GetSingleHeader(call, IdempotencyKey);

    /// <summary>The name that the caller claims; empty for none. Throws INVALID_ARGUMENT if it is invalid.</summary>
    public static string GetClaimedName(ServerCallContext call)
    {
        var name = GetSingleHeader(call, ClaimedName) ?? "";
        return TextRule.Validate($"metadata {ClaimedName}", name) is { } error
            ? throw RpcStatus.InvalidArgument(error)
            : name;
    }

    /// <summary>Tells the caller of a successful write whether it changed anything, or in a dry run would.</summary>
    public static void ReportChanged(ServerCallContext call, bool hasChanged)
    {
        if (DryRunContext.Of(call) is { } dryRun)
        {
            dryRun.Response.WouldChange |= hasChanged;
            return;
        }

        call.ResponseTrailers.Add(Changed, hasChanged ? "true" : "false");
    }

    // Avoid ServerCallContext.RequestHeaders: it copies all headers of the call, and the header needed here is rarely
    // present.
    private static string? GetSingleHeader(ServerCallContext call, string name)
    {
        if (!call.GetHttpContext().Request.Headers.TryGetValue(name, out var values))
        {
            return null;
        }

        return values.Count == 1
            ? values[0]
            : throw RpcStatus.InvalidArgument($"metadata {name} is given more than once");
    }
}
