using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Cli.Reports;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>The source-generated serializer context. Every <see cref="Report"/> type must be listed here.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(BackupListReport))]
[JsonSerializable(typeof(BackupReport))]
[JsonSerializable(typeof(CertificatesReport))]
[JsonSerializable(typeof(CollectionsReport))]
[JsonSerializable(typeof(DebugReport))]
[JsonSerializable(typeof(DoctorReport))]
[JsonSerializable(typeof(DryRunReport))]
[JsonSerializable(typeof(HaproxyConfigReport))]
[JsonSerializable(typeof(HistoryReport))]
[JsonSerializable(typeof(ImportReport))]
[JsonSerializable(typeof(MembersReport))]
[JsonSerializable(typeof(MessageReport))]
[JsonSerializable(typeof(MovesReport))]
[JsonSerializable(typeof(PlacementReport))]
[JsonSerializable(typeof(PlanReport))]
[JsonSerializable(typeof(RestoreReport))]
[JsonSerializable(typeof(RouteReport))]
[JsonSerializable(typeof(SchedulingReport))]
[JsonSerializable(typeof(ScrubReport))]
[JsonSerializable(typeof(SentencesReport))]
[JsonSerializable(typeof(SentencesReport.CanStopResult))]
[JsonSerializable(typeof(SentencesReport.ExplainResult))]
[JsonSerializable(typeof(SettingsChangeReport))]
[JsonSerializable(typeof(SettingsHistoryReport))]
[JsonSerializable(typeof(SettingsReport))]
[JsonSerializable(typeof(ShardsReport))]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(VerifyReport))]
[JsonSerializable(typeof(WorkersReport))]
internal sealed partial class ReportJson : JsonSerializerContext;
