using System.Diagnostics;
using Vectron.PlacementDriver.Replication.Proposals;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>
/// Creates the tracing span of a batch. The span is a child of the first traced proposal's span, and links to the spans
/// of the other proposals.
/// </summary>
internal static class BatchTrace
{
    private const int MaxLinks = 64;

    /// <summary>Starts the span; null when none of the proposals is traced.</summary>
    public static Activity? Start(List<PendingProposal> batch)
    {
        if (!ReplicationTracing.Source.HasListeners())
        {
            return null;
        }

        var parentSpan = batch.Find(static pending => pending.TraceSpan is not null)?.TraceSpan;
        if (parentSpan is null)
        {
            return null;
        }

        var links = batch
            .Where(pending => pending.TraceSpan is { } trace && trace != parentSpan)
            .Take(MaxLinks)
            .Select(pending => new ActivityLink(pending.TraceSpan!.Context));
        return ReplicationTracing.Source
            .StartActivity("send batch", ActivityKind.Internal, parentSpan.Context, links: links)?
            .SetTag("vectron.proposals", batch.Count);
    }
}
