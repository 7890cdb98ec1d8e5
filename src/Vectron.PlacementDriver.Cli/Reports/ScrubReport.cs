using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Shows a <see cref="ScrubOutcome"/>, which explains the properties.</summary>
internal sealed record ScrubReport : Report
{
    private readonly ScrubOutcome outcome;

    public ScrubReport(ScrubOutcome outcome) => this.outcome = outcome;

    public bool DryRun => outcome.DryRun;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? WouldChange => DryRun ? outcome.ChangesVerdicts : null;

    public int Shards => outcome.Shards;

    public ImmutableArray<CopyResult> Copies => outcome.Copies;

    public string? MarkFailure => outcome.MarkFailure;

    public string? RecordFailure => outcome.RecordFailure;

    public ImmutableArray<ulong> EmptyShardIds => outcome.EmptyShardIds;

    public bool Clean => outcome.Clean;

    public long Sampled => outcome.Sampled;

    public string Note => $"The lists of ids cover only {outcome.DescribeSample()}; more may be missing.";

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StopReason => outcome.StopReason;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int SkippedShards => outcome.SkippedShards;

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => Clean ? ExitCode.Done : ExitCode.No;

    private ImmutableArray<string> Advice { get; init; } = [];

    /// <summary>Creates a report whose text also says what becomes of the damaged copies.</summary>
    public static async Task<ScrubReport> CreateAsync(
        ScrubOutcome outcome, PlacementDriverAdmin admin, CancellationToken cancellationToken) =>
        new(outcome) { Advice = await DamageAdvice.ReadAsync(outcome, admin, cancellationToken) };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console) => new ScrubReportText(outcome, Advice).Write(console);
}
