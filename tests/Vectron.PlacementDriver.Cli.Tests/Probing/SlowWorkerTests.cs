using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>The finding about a worker that answers some reads, and lets others time out.</summary>
public sealed class SlowWorkerTests
{
    private static readonly ProbeResult Slow = new(WorkerCount: 3, [CreateTimeout(2)])
    {
        SlowIds = [2],
        Durations = new Dictionary<ulong, TimeSpan[]> { [1] = Times(1, 2), [2] = Times(201, 2000), [3] = Times(4, 1) },
    };

    [Fact]
    public void OnlySlowWorker_GetsItsTimes_AllCauses_AndMaintenance()
    {
        var finding = ProbeFindings.Of(Slow).Single();

        finding.Problem.Should().Match("worker 2 * is slow*(201 to 2000 ms a read, against 1 to 4 ms at the others)");
        finding.Advice.Should().StartWith("check its memory, disk, processor and network. If clients fail")
            .And.ContainAll("'vectron-pd can-stop 2'", "'vectron-pd worker maintenance 2 15m'")
            .And.NotContain("restart");
    }

    [Fact]
    public void SlowWorkerAmongOthers_IsNotBlamedAlone()
    {
        var result = Slow with { Recovered = [CreateTimeout(1)], Unconfirmed = [CreateTimeout(3)] };

        var finding = ProbeFindings.Of(result).Single();

        finding.Problem.Should().EndWith("Reads from workers 1, 3 failed, were repeated or were slow as well");
        finding.Advice.Should().StartWith("check what these workers share").And.NotContain("maintenance");
    }

    [Fact]
    public void WorkerThatMayHang_IsNotBlamedAloneEither() =>
        ProbeFindings.Of(Slow with { SlowIds = [], Recovered = [CreateTimeout(1)] }).Single().Problem
            .Should().Match("worker 2 * may hang*. Reads from worker 1 failed, were repeated or were slow as well");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void WorkerWhoseOtherReadsRecovered_IsSlow_IfTheyTimedOut(bool haveTimedOut)
    {
        var recovered = CreateTimeout(2) with { Problem = haveTimedOut ? ProbeProblem.Hang : ProbeProblem.FailedRead };

        ProbeFindings.Of(Slow with { SlowIds = [], Recovered = [recovered] }).Single().Problem
            .Should().Contain(haveTimedOut ? "is slow" : "may hang");
    }

    private static TimeSpan[] Times(params int[] ms) => Array.ConvertAll(ms, each => TimeSpan.FromMilliseconds(each));

    private static ProbeFailure CreateTimeout(ulong workerId)
    {
        var worker = new WorkerView { WorkerId = workerId, Healthy = true };
        var route = new ShardView { ShardId = 1, RouteWorkerIds = { workerId } };
        return new ProbeFailure(new ProbeRead(worker, route), ProbeProblem.Hang, Detail: "");
    }
}
