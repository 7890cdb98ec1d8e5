using System.Diagnostics;
using OpenTelemetry.Trace;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Samples a fraction of the traces that client calls start on this node. Heartbeats between nodes never start a trace.
/// </summary>
internal sealed class CallSampler(double share) : Sampler
{
    private readonly TraceIdRatioBasedSampler ratioSampler = new(share);

    /// <inheritdoc/>
    public override SamplingResult ShouldSample(in SamplingParameters samplingParameters) =>
        samplingParameters.Kind == ActivityKind.Server
            ? ratioSampler.ShouldSample(samplingParameters)
            : new SamplingResult(SamplingDecision.Drop);
}
