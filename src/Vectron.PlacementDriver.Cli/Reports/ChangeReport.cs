using System.Globalization;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The result of a change. Each kind of change fills in only the properties that concern it.</summary>
internal sealed record ChangeReport(string Message) : MessageReport(Message)
{
    /// <summary>Whether anything has changed; null if the nodes do not say.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Changed { get; init; }

    /// <summary>In a dry run, whether the real command would change anything; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? WouldChange { get; init; }

    /// <summary>The collection's name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Collection { get; init; }

    /// <summary>Whether the collection is now protected from deletion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? DeleteProtected { get; init; }

    /// <summary>The worker's id.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? WorkerId { get; init; }

    /// <summary>The ids of the decommissioned workers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ulong>? WorkerIds { get; init; }

    /// <summary>The end of the worker's maintenance; 0 if it was ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? MaintenanceUntilUnixMs { get; init; }

    /// <summary>How many of the worker's copies were confirmed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ConfirmedCopies { get; init; }

    /// <summary>The shard whose move was started or cancelled.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? ShardId { get; init; }

    /// <summary>The worker from which the replica moves.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? SourceWorkerId { get; init; }

    /// <summary>The worker to which the replica moves.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? TargetWorkerId { get; init; }

    /// <summary>How many moves of a plan have started.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? StartedMoves { get; init; }

    /// <summary>Whether a new round of balancing has started.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? StartedRound { get; init; }

    /// <summary>The kinds of scheduling that were paused or resumed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Kinds { get; init; }

    /// <summary>Whether the cluster is now frozen.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Frozen { get; init; }

    /// <summary>The node that was added or readmitted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? AddedNodeId { get; init; }

    /// <summary>The node that was removed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? RemovedNodeId { get; init; }

    /// <summary>The node that leads after a transfer; 0 if that is not known yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? LeaderNodeId { get; init; }

    /// <summary>Whether the command has waited for work, so that the cluster has changed in any case.</summary>
    internal bool HasSeenWork { get; init; }

    /// <summary>Adds what a request that the driver has accepted was about.</summary>
    public ChangeReport With(DryRunRequest change) => change switch
    {
        { CreateCollection: { } create } => this with { Collection = create.Name },
        { CreateCustomCollection: { } create } => this with { Collection = create.Name },
        { DeleteCollection: { } delete } => this with { Collection = delete.Name },
        { SplitCollection: { } split } => this with { Collection = split.Collection },
        { CancelSplit: { } cancel } => this with { Collection = cancel.Collection },
        { SetDeleteProtection: { } set } =>
            this with { Collection = set.Collection, DeleteProtected = set.DeleteProtected },
        { DrainWorker: { } drain } => this with { WorkerId = ParseId(drain.WorkerId) },
        { UndrainWorker: { } undrain } => this with { WorkerId = ParseId(undrain.WorkerId) },
        { RemoveWorker: { } remove } => this with { WorkerId = ParseId(remove.WorkerId) },
        { DeclareDiskLost: { } lost } => this with { WorkerId = ParseId(lost.WorkerId) },
        { DeclareDiskSound: { } sound } => this with { WorkerId = ParseId(sound.WorkerId) },
        { SetMaintenance: { } set } =>
            this with { WorkerId = ParseId(set.WorkerId), MaintenanceUntilUnixMs = set.UntilUnixMs },
        { MoveReplica: { } move } => this with
        {
            ShardId = move.ShardId,
            SourceWorkerId = ParseId(move.SourceWorkerId),
            TargetWorkerId = ParseId(move.TargetWorkerId),
        },
        { CancelMove: { } cancel } => this with { ShardId = cancel.ShardId },
        { PauseScheduling: { } pause } => this with { Kinds = [.. Kinds ?? [], pause.Kind] },
        { ResumeScheduling: { } resume } => this with { Kinds = [.. Kinds ?? [], resume.Kind] },
        { DeclareRestore: not null } => this with { Frozen = true },
        { LeaveFreeze: not null } => this with { Frozen = false },
        { AddMember: { } add } => this with { AddedNodeId = add.NodeId },
        { ReadmitMember: { } readmit } => this with { AddedNodeId = readmit.NodeId },
        { RemoveMember: { } remove } => this with { RemovedNodeId = remove.NodeId },
        _ => this,
    };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        base.Render(console);
        var saysSoAlready = Message.StartsWith("nothing ", StringComparison.Ordinal);
        if (Changed == false && Code is null && !HasSeenWork && !saysSoAlready)
        {
            console.WriteLine("nothing changed");
        }
    }

    private static ulong ParseId(string workerId) => ulong.Parse(workerId, CultureInfo.InvariantCulture);
}
