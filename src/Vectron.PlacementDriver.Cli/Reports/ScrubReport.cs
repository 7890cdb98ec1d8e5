using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Shows a <see cref="ScrubOutcome"/>, which explains the properties.</summary>
internal sealed record ScrubReport : Report
{
    private readonly ScrubOutcome outcome;

    public ScrubReport(ScrubOutcome outcome) => this.outcome = outcome;

    public bool DryRun => outcome.DryRun;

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

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console) => new ScrubReportText(outcome).Write(console);
}
