using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>One timed action of a scenario, as written in the scenario file.</summary>
internal sealed record ScenarioStep
{
    /// <summary>When the step starts, measured from the moment the initial workers and collections are ready.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required TimeSpan At { get; init; }

    /// <summary>The action to perform.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required StepKind Do { get; init; }

    /// <summary>
    /// The affected workers: numbers and ranges (<c>1-3,7</c>), a zone (<c>zone:a</c>), <c>all</c> or <c>spare</c>;
    /// empty for steps that affect no worker.
    /// </summary>
    public string Workers { get; init; } = "";

    /// <summary>The collection to create, delete or change.</summary>
    public string Collection { get; init; } = "";

    /// <summary>The pool for the workers or the collection.</summary>
    public string Pool { get; init; } = "";

    /// <summary>The setting to change.</summary>
    public string Setting { get; init; } = "";

    /// <summary>The new value of the setting or of the replication factor, or the share or number of writes.</summary>
    public long Value { get; init; }

    /// <summary>
    /// How long the step lasts. If zero, a restart or outage is as short as possible, and any other step is permanent.
    /// </summary>
    public TimeSpan For { get; init; }

    /// <summary>The time from one repetition to the next.</summary>
    public TimeSpan Every { get; init; }

    /// <summary>How many times the step runs, 1 to 10,000.</summary>
    public int Times { get; init; } = 1;

    /// <summary>Whether a <c>restart_in_turn</c> step waits for each worker to serve again.</summary>
    public bool Wait { get; init; }

    /// <summary>
    /// Whether a <c>set_factor</c> step lets surplus replicas go without a scrub, or a <c>repair</c> step gives up what
    /// only a damaged copy holds.
    /// </summary>
    public bool AcceptLoss { get; init; }

    /// <summary>The kind of false report, for a <c>lie</c> step.</summary>
    public WorkerLie Lie { get; init; }

    /// <summary>The fault to apply to the driver.</summary>
    public DriverFault Fault { get; init; }

    /// <summary>Returns a short description of the step.</summary>
    public override string ToString()
    {
        var action = Do switch
        {
            StepKind.Lie => $"lie ({Lie})",
            StepKind.Driver => $"driver ({Fault})",
            StepKind.Set => FormattableString.Invariant($"set {Setting} to {Value}"),
            StepKind.SetFactor => FormattableString.Invariant($"set factor {Value} for"),
            StepKind.AddToPool or StepKind.SetPool => $"pool {Pool} for",
            StepKind.UpdateVectors or StepKind.DeleteVectors => FormattableString.Invariant($"{Do} ({Value} %)"),
            StepKind.LoseWrites or StepKind.Split or StepKind.Slow or StepKind.FillDisk =>
                FormattableString.Invariant($"{Do} ({Value})"),
            _ => Do.ToString(),
        };
        var target = this switch
        {
            { Workers.Length: > 0 } => $" workers {Workers}",
            { Collection.Length: > 0 } => $" '{Collection}'",
            _ => "",
        };
        var duration = For > TimeSpan.Zero ? $" for {For}" : "";
        return $"{action}{target}{duration}";
    }
}
