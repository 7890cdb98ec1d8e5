namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>What one storm has shown.</summary>
internal sealed class StormVerdict
{
    /// <summary>Each breach, with the details of its first occurrence.</summary>
    public Dictionary<Breach, string> Breaches { get; } = [];

    public HashSet<Excuse> Excuses { get; } = [];

    /// <summary>The phase that each fault has met.</summary>
    public List<(FaultKind Kind, Phase Phase)> Strikes { get; } = [];

    /// <summary>The seconds in which a shard could not commit, added up over the shards.</summary>
    public int StoppedSeconds { get; set; }

    public int FailedCalls { get; set; }

    public int ShortAnswers { get; set; }

    public int CopiedReplicas { get; set; }

    /// <summary>The time from the first step until the jobs had ended, or else until the storm ended.</summary>
    public TimeSpan JobTime { get; set; }

    /// <summary>The events, the last findings and the driver's history.</summary>
    public string Diagnostics { get; set; } = "";
}
