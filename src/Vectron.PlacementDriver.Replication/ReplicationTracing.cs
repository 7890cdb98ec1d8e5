using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// Tracing for writes and reads in the replication layer. It costs nothing unless there is a listener for
/// <see cref="SourceName"/>.
/// </summary>
/// <remarks>
/// <para>A batch joins the trace of its first traced write. It has links to the traces of its other writes
/// (OpenTelemetry specification, "Links between spans").</para>
/// <para>For calls between nodes, the HTTP client adds the W3C <c>traceparent</c> header. Appends are different. They
/// are sent from Raft's own loops, so they look up their trace context in <see cref="Diagnostics.TracedEntries"/>. All
/// appends to a peer share one streaming call, so the context travels in a field of each request instead of a
/// header.</para>
/// </remarks>
public static class ReplicationTracing
{
    /// <summary>The name of the activity source.</summary>
    public const string SourceName = "Vectron.PlacementDriver.Replication";

    internal static readonly ActivitySource Source = new(SourceName);

    /// <summary>
    /// Starts the follower's span for an append, or returns null if the leader sent no trace context.
    /// </summary>
    internal static Activity? StartReceiveSpan(string traceparent, int entryCount)
    {
        if (traceparent.Length == 0)
        {
            return null;
        }

        if (!ActivityContext.TryParse(traceparent, traceState: null, isRemote: true, out var senderContext))
        {
            return null;
        }

        var span = Source.StartActivity("take entries", ActivityKind.Server, senderContext);
        return span?.SetTag("vectron.entries", entryCount);
    }
}
