using System.Net;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>
/// A repeated refusal is logged at most once a minute. One caller cannot crowd the other callers out of the log.
/// </summary>
public sealed class RefusalLogTests : IDisposable
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordingLogger<RefusalLog> log = new();
    private readonly RefusalLog refusalLog;

    public RefusalLogTests() => refusalLog = new RefusalLog(time, log);

    public void Dispose() => refusalLog.Dispose();

    [Fact]
    public void Refusal_AfterAnotherAddressTriedManyPaths_IsStillLogged()
    {
        for (var path = 0; path < 1_000; path++)
        {
            refusalLog.CallRefused(CreateEndPoint("192.0.2.1"), $"/invented/{path}", "nobody");
        }

        refusalLog.CallRefused(CreateEndPoint("192.0.2.2"), "/a/B", "expired");
        refusalLog.IncomingPeerRefused(CreateEndPoint("192.0.2.3"), "expired");
        refusalLog.OutgoingPeerRefused(2, "expired");
        refusalLog.Flood(CreateEndPoint("192.0.2.1"));

        log.Lines.Should().HaveCountLessThan(50);
        log.Lines.TakeLast(4).Select(line => line.Message).Should().Equal(
            "/a/B from 192.0.2.2 was refused: expired",
            "A connection to -raft-addr from 192.0.2.3 was refused: expired",
            "The server at the address of node 2 was refused: expired",
            "A connection from 192.0.2.1 was closed, because it sent a flood of HTTP/2 frames that belong to no call");
    }

    [Fact]
    public void SuppressedRefusals_AfterAMinute_AreLoggedAsACount()
    {
        for (var path = 0; path < 30; path++)
        {
            refusalLog.CallRefused(CreateEndPoint("192.0.2.1"), $"/invented/{path}", "nobody");
        }

        var loggedCount = log.Lines.Count;
        time.Advance(TimeSpan.FromMinutes(1));

        log.Lines.Skip(loggedCount).Should().ContainSingle().Which.Message.Should().Be(
            $"Suppressed more refusals ({30 - loggedCount}) for 192.0.2.1 in the last minute");
    }

    [Fact]
    public void Refusals_FromThousandsOfAddresses_DoNotFloodTheLog()
    {
        for (var address = 0; address < 10_000; address++)
        {
            refusalLog.CallRefused(CreateEndPoint($"10.0.{address / 250}.{address % 250}"), "/a/B", "nobody");
        }

        refusalLog.OutgoingPeerRefused(2, "expired");

        log.Lines.Should().HaveCountLessThan(500);
        log.Lines[^1].Message.Should().StartWith("The server at the address of node 2");
    }

    [Fact]
    public void Refusal_Repeated_IsLoggedOnceAMinute()
    {
        refusalLog.CallRefused(CreateEndPoint("192.0.2.1"), "/a/B", "nobody");
        refusalLog.CallRefused(CreateEndPoint("192.0.2.1"), "/a/B", "nobody");
        time.Advance(TimeSpan.FromMinutes(1));
        refusalLog.CallRefused(CreateEndPoint("192.0.2.1"), "/a/B", "nobody");

        log.Lines.Should().HaveCount(2);
    }

    private static IPEndPoint CreateEndPoint(string address) => new(IPAddress.Parse(address), 12345);
}
