using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests the findings that follow from what two nodes have seen of their clients.</summary>
public sealed class ClientCertificateTrackerTests
{
    private const int HoursPerYear = 365 * 24;

    private readonly FakeTimeProvider time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly ClientCertificateTracker[] nodes;

    public ClientCertificateTrackerTests() => nodes = [new(time), new(time)];

    [Theory]
    [InlineData(HoursPerYear, 168, 0)]
    [InlineData(HoursPerYear, 167, 1)]
    [InlineData(25, 5, 0)]
    [InlineData(25, 4, 1)]
    public void Warning_NeedsLessThanAWeekAndLessThanAFifth(int lifetimeHours, int hoursLeft, int findingCount)
    {
        using var connection = nodes[0].TrackConnection(Issue(hoursLeft, lifetimeHours: lifetimeHours));

        Check().Should().HaveCount(findingCount);
    }

    [Fact]
    public void Refusal_LongAfterAnotherHostsRenewal_IsReportedUntilItsOwnRenewal()
    {
        var renewal = Issue(HoursPerYear);
        using var firstHost = nodes[1].TrackConnection(renewal);
        time.Advance(TimeSpan.FromMinutes(5));
        nodes[0].RecordRefusal(Issue(hoursLeft: -1));
        time.Advance(TimeSpan.FromMinutes(5));
        Check().Should().ContainSingle();

        using var secondHost = nodes[0].TrackConnection(renewal);

        Check().Should().BeEmpty();
    }

    [Fact]
    public void Certificate_ThatAgesOnOpenConnections_IsOneRiskUntilItIsRefused()
    {
        var certificate = Issue(hoursLeft: 240);
        using var first = nodes[0].TrackConnection(certificate);
        using var second = nodes[1].TrackConnection(certificate);
        time.Advance(TimeSpan.FromHours(241));

        var risk = Check().Should().ContainSingle().Subject;
        (risk.Severity, risk.Degrades, risk.Count).Should().Be(("warning", false, 1));
        risk.Problem.Should().EndWith("expire: gateway/edge at 2026-01-11 00:00:00Z");

        nodes[1].RecordRefusal(certificate);
        Check().Should().ContainSingle().Which.Severity.Should().Be("error");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Renewal_OnAnyNode_ClearsOnlyThatClient(int node)
    {
        nodes[0].RecordRefusal(Issue(hoursLeft: -1));
        nodes[0].RecordRefusal(Issue(hoursLeft: -1, "forgotten"));
        time.Advance(TimeSpan.FromSeconds(1));

        nodes[node].TrackConnection(Issue(HoursPerYear))!.Dispose();

        Check().Should().ContainSingle().Which.Problem.Should().Contain("forgotten").And.NotContain("edge");
    }

    [Fact]
    public void Renewal_WhileTheOldCertificateIsConnected_ClearsTheWarningOnlyAfterwards()
    {
        var old = nodes[0].TrackConnection(Issue(hoursLeft: 1))!;
        time.Advance(TimeSpan.FromSeconds(1));
        using var renewed = nodes[1].TrackConnection(Issue(HoursPerYear));
        Check().Should().ContainSingle();

        old.Dispose();

        Check().Should().BeEmpty();
    }

    [Fact]
    public void Refusal_AfterARenewal_IsReportedUntilTheRefusalsStop()
    {
        using var renewed = nodes[1].TrackConnection(Issue(HoursPerYear));
        time.Advance(TimeSpan.FromSeconds(1));
        nodes[0].RecordRefusal(Issue(hoursLeft: -1));
        Check().Should().ContainSingle();

        time.Advance(TimeSpan.FromSeconds(31));

        Check().Should().BeEmpty();
    }

    [Fact]
    public void Clients_ThatAreGone_AreForgottenAfterTenMinutes()
    {
        nodes[0].RecordRefusal(Issue(hoursLeft: -1));
        nodes[0].TrackConnection(Issue(hoursLeft: 1, "other"))!.Dispose();
        time.Advance(TimeSpan.FromMinutes(10));
        Check().Should().HaveCount(2);

        time.Advance(TimeSpan.FromSeconds(1));

        Check().Should().BeEmpty();
    }

    [Fact]
    public void ManyClients_GiveAShortList_InWhichRenewedOnesHideNoOther()
    {
        var names = Enumerable.Range(0, 1000).Select(number => $"g{number}").ToList();
        names.ForEach(name => nodes[0].RecordRefusal(Issue(hoursLeft: -1, name)));
        nodes[0].Describe().Should().HaveCount(50);
        Check().Should().ContainSingle().Which.Problem.Should().EndWith("and at least 40 more");

        time.Advance(TimeSpan.FromSeconds(1));
        names.ForEach(name => nodes[1].TrackConnection(Issue(HoursPerYear, name))!.Dispose());
        nodes[0].RecordRefusal(Issue(hoursLeft: -1));

        Check().Should().ContainSingle().Which.Problem.Should().Contain("edge").And.NotContain("gateway/g");
    }

    private SignedCertificate Issue(int hoursLeft, string name = "edge", int lifetimeHours = HoursPerYear)
    {
        var end = time.GetUtcNow().AddHours(hoursLeft);
        return new SignedCertificate(new Identity(Role.Gateway, name), end.AddHours(-lifetimeHours), end);
    }

    private HealthFinding[] Check()
    {
        var survey = nodes.SelectMany(node => node.Describe()).ToArray();
        var status = new GetClusterStatusResponse();
        foreach (var node in nodes)
        {
            node.WatchForRenewals(survey);
            status.Nodes.Add(new NodeStatus { Member = true, ClientCertificates = { node.Describe() } });
        }

        return [.. ClientCertificateChecker.Check(status)];
    }
}
