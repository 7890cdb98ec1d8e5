using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

public sealed class WorkersReportTests
{
    [Fact]
    public void Report_WorkersThatSendHeartbeatsButDoNotServe_ShowsEachCause()
    {
        var state = new StateView { Workers = { CreateWorker(1), CreateWorker(2), CreateWorker(3), CreateWorker(4) } };
        state.Workers[1].HungShards.AddRange([4UL, 5, 6, 7, 8, 9]);
        state.Workers[3].ShowsLaterState = true;
        state.Workers[2].Suspect = true;
        (state.Workers[1].Health, state.Workers[3].Health, state.Workers[0].Draining) = ("impaired", "impaired", true);

        var report = WorkersReport.Of(
            ClusterPicture.Empty.WithChanges(state), new GetSchedulingResponse { WorkersWithTooLongLists = { 3 } });

        report.Workers.Select(worker => (worker.Healthy, worker.HungShards.Length, worker.ListTooLong))
            .Should().Equal((true, 0, false), (true, 6, false), (true, 0, true), (true, 0, false));
        var lines = Render(report).Split('\n');
        lines.Count(line => line.Contains(" up, drained ", StringComparison.Ordinal)).Should().Be(1);
        lines.Count(line => line.Contains(" up, suspect ", StringComparison.Ordinal)).Should().Be(1);
        lines.Where(line => line.Contains(" impaired ", StringComparison.Ordinal)).Should().HaveCount(2).And.OnlyContain(line => line.Length <= 100);
        lines.Should().ContainMatch("worker 2: does not serve 6 of its shards: 4, 5, 6, 7, 8, …")
            .And.ContainMatch("worker 3: *larger than 4 MiB*")
            .And.ContainMatch("worker 4: *a newer state than the driver has, so it gets empty assignment lists");
    }

    [Fact]
    public void Leads_LeaveOutShardsWhoseLastLeaderDoesNotServe()
    {
        var state = new StateView { Workers = { CreateWorker(1), CreateWorker(2) } };
        state.Shards.Add(new ShardView { ShardId = 1, LeaderId = 1, Health = new() { HasLeader = true } });
        state.Shards.Add(new ShardView { ShardId = 2, LeaderId = 2, Health = new() { HasLeader = false } });

        var report = WorkersReport.Of(ClusterPicture.Empty.WithChanges(state), new());

        report.Workers.Select(worker => worker.Leads).Should().Equal(1, 0);
    }

    [Theory]
    [InlineData(50_000, 0, "*not reported*not reported*not reported*not reported*watch the worker's disk*")]
    [InlineData(0, 700, "* 700 * 0% * 2% * 50%*")]
    public void Load_IsShownOnlyIfMeasured_AndIsOtherwiseNull(int cpu, long count, string expected)
    {
        var state = new StateView { Workers = { CreateWorker(1) } };
        state.Workers[0].Load =
            new() { CpuMilliPercent = cpu, MemoryMilliPercent = 2_000, DiskMilliPercent = 50_000, VectorCount = count };

        var report = WorkersReport.Of(ClusterPicture.Empty.WithChanges(state), new()) with { ShowAllColumns = true };

        Render(report).Should().Match(expected);
        var row = report.Workers[0];
        double?[] figures = [row.Vectors, row.CpuPercent, row.MemoryPercent, row.DiskPercent];
        figures.Should().Equal(count == 0 ? [null, null, null, null] : (double?[])[700, 0, 2, 50]);
    }

    [Fact]
    public void Load_OfASilentWorker_HasOnlyItsDisk()
    {
        var state = new StateView { Workers = { CreateWorker(1) } };
        state.Workers[0].Healthy = false;
        state.Workers[0].Load = new() { CpuMilliPercent = 1_000, MemoryMilliPercent = 2_000, DiskMilliPercent = 3_000 };

        var row = WorkersReport.Of(ClusterPicture.Empty.WithChanges(state), new()).Workers[0];

        (row.CpuPercent, row.MemoryPercent, row.DiskPercent).Should().Be((null, null, 3));
    }

    // The capabilities of workers 1, 2 and 3.
    [Theory]
    [InlineData("full_snapshots write write", "workers 2, 3 do not announce full_snapshots, unlike the others")]
    [InlineData("full_snapshots write search_only", "worker 2 does not announce full_snapshots, unlike the others")]
    [InlineData("full_snapshots full_snapshots search_only", null)]
    [InlineData("write write write", null)]
    public void UnchangedWorkers_AreNamed_OnlyBesideChangedOnes(string capabilities, string? note)
    {
        var state = new StateView { Workers = { CreateWorker(1), CreateWorker(2), CreateWorker(3) } };
        foreach (var (worker, capability) in state.Workers.Zip(capabilities.Split(' ')))
        {
            worker.Capabilities.AddRange([capability, "gpu"]);
            worker.SearchOnly = capability == "search_only";
        }

        var report = WorkersReport.Of(ClusterPicture.Empty.WithChanges(state), new());

        Render(report).Split('\n').SingleOrDefault(line => line.Contains("full_snapshots")).Should().Be(note);
        Render(report with { ShowAllColumns = true }).Should().Contain($"{state.Workers[2].Capabilities[0]},gpu");
    }

    private static string Render(WorkersReport report)
    {
        using var output = new StringWriter();
        var console = Terminal.Create(output, isRedirected: true);
        report.Render(console);
        return output.ToString();
    }

    private static WorkerView CreateWorker(int id) => new()
    {
        WorkerId = (ulong)id,
        RaftAddress = $"w{id}:9191",
        Health = "up",
        Healthy = true,
        Serving = true,
        Load = new WorkerLoadView(),
    };
}
