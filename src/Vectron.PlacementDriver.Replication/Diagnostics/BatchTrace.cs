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

        var links = CreateLinksToOtherSpans(batch, parentSpan).Take(MaxLinks);
        var span = ReplicationTracing.Source.StartActivity(
            "send batch", ActivityKind.Internal, parentSpan.Context, links: links);
        return span?.SetTag("vectron.proposals", batch.Count);
    }

    private static IEnumerable<ActivityLink> CreateLinksToOtherSpans(List<PendingProposal> batch, Activity parentSpan)
    {
        foreach (var pending in batch)
        {
            var span = pending.TraceSpan;
            if (span is not null && span != parentSpan)
            {
                yield return new ActivityLink(span.Context);
            }
        }
    }
}
