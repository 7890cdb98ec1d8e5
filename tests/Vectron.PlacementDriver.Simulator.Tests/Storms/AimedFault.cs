using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>A fault that waits for a phase, and then hits a worker with some role in it.</summary>
internal sealed record AimedFault
{
    /// <summary>When it begins to wait, counted from the end of the previous fault, or else the first step.</summary>
    public TimeSpan After { get; init; }

    /// <summary>Whether <see cref="After"/> counts from the beginning of the previous fault instead.</summary>
    public bool Overlaps { get; init; }

    public Phase Phase { get; init; }

    /// <summary>The time from the phase to the fault.</summary>
    public TimeSpan Delay { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required FaultKind Kind { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required Victim Victim { get; init; }

    /// <summary>Chooses among the shards and workers that fit equally well.</summary>
    public int Pick { get; init; }

    /// <summary>How long it lasts; zero for ever.</summary>
    public TimeSpan For { get; init; }

    /// <summary>The writes that are lost, or those that a slow worker applies in a second.</summary>
    public int Writes { get; init; }

    [JsonIgnore]
    public bool LosesWrites => Kind is FaultKind.WritesLostByOne or FaultKind.WritesLostByTwo;
}
