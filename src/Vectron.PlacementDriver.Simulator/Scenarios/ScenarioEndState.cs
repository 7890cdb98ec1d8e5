using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>The state that the cluster must reach at the end of a scenario.</summary>
internal sealed record ScenarioEndState
{
    /// <summary>How long the cluster may take to reach the final state, counted from the last step.</summary>
    public TimeSpan Within { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How long the final state must last without further moves.</summary>
    public TimeSpan Quiet { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The number of live replicas that every shard must have.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>The maximum difference in replica count between any two usable workers.</summary>
    public int Spread { get; init; } = 1;

    /// <summary>The minimum total number of shards across all collections; null for no limit.</summary>
    public int? LeastShards { get; init; }

    /// <summary>The maximum total number of shards across all collections; null for no limit.</summary>
    public int? MostShards { get; init; }

    /// <summary>Number of operator requests that the driver must refuse as impossible; null for any number.</summary>
    /// <remarks>A null is written to the JSON, because a missing value would be read back as 0.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public int? Refusals { get; init; } = 0;

    /// <summary>The maximum number of moves, counted as members added to shards' groups; null for no limit.</summary>
    public int? Moves { get; init; }
}
