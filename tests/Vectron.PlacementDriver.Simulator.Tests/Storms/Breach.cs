namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>A broken promise. Its cause names no shard or worker, so that equal faults have equal breaches.</summary>
internal sealed record Breach(Promise Promise, string Cause)
{
    public override string ToString() => $"{Promise}: {Cause}";
}
