using System.Text.Json;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Tests.Diagnosis;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>Input for the path of <c>doctor --probe</c>, and its steps as lines such as "reads ok".</summary>
internal static class PathSamples
{
    /// <summary>The status of a sound cluster with three workers and four shards, after one change.</summary>
    public static GetClusterStatusResponse CreateStatus(
        Action<GetClusterStatusResponse>? alter = null, ulong answeringNodeId = 1)
    {
        var status = DoctorSamples.CreateClusterStatus();
        status.AnsweringNodeId = answeringNodeId;
        status.Counts = new ClusterCounts { Workers = 3, Shards = 4 };
        status.Health = new ClusterHealth
        {
            Workers = { new HealthCount { Status = "up", Count = 3 } },
            Shards = { new HealthCount { Status = "full", Count = 4 } },
        };
        alter?.Invoke(status);
        ClusterVerdict.Complete(status, addressFindings: [], isServing: true);
        return status;
    }

    /// <summary>A survey in which each node answered at its own address.</summary>
    public static AddressSurvey CreateSurvey(params GetClusterStatusResponse[] views) =>
        new([.. views.Select(view => new StatusSurvey.Answer($"n{view.AnsweringNodeId}:9190", view))], Failures: []);

    /// <summary>A failed read from worker 2.</summary>
    public static ProbeFailure CreateFailure(ProbeProblem problem, string detail = "") =>
        new(new ProbeRead(new WorkerView { WorkerId = 2 }, new ShardView { ShardId = 1 }), problem, detail);

    public static string[] Describe(
        GetClusterStatusResponse? status = null, AddressSurvey? survey = null, ProbeResult? probe = null)
    {
        probe ??= new ProbeResult(WorkerCount: 1, Failures: []) { AnsweringIds = [1] };
        var path = CallPath.Of(status ?? CreateStatus(), survey ?? CreateSurvey(), probe);
        return Array.ConvertAll(path, step => Describe(step.Step, step.Result, [.. step.Details]));
    }

    /// <summary>Reads the steps from a run with JSON output.</summary>
    public static string[] GetPath(this CliRun run) =>
    [
        .. JsonElement.Parse(run.Output).GetProperty("path").EnumerateArray().Select(step => Describe(
            $"{step.GetProperty("step")}",
            $"{step.GetProperty("result")}",
            [.. step.GetProperty("details").EnumerateArray().Select(detail => $"{detail}")])),
    ];

    private static string Describe(string step, string result, string[] details) =>
        details.Length == 0 ? $"{step} {result}" : $"{step} {result}: {string.Join("; ", details)}";
}
