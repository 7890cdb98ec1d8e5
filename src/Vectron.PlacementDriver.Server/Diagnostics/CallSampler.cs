using System.Diagnostics;
using OpenTelemetry.Trace;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Traces a fraction of the incoming client calls. Heartbeats between nodes never start a trace.
/// </summary>
internal sealed class CallSampler(double samplingRatio) : Sampler
{
    private readonly TraceIdRatioBasedSampler ratioSampler = new(samplingRatio);

    /// <inheritdoc/>
    public override SamplingResult ShouldSample(in SamplingParameters samplingParameters) =>
        samplingParameters.Kind == ActivityKind.Server
            ? ratioSampler.ShouldSample(samplingParameters)
            : new SamplingResult(SamplingDecision.Drop);
}
