using System.Net;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Each refusal is logged at most once a minute, and one caller cannot crowd the others out of the log.</summary>
public sealed class RefusalLogTests : IDisposable
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordedLog<RefusalLog> log = new();
    private readonly RefusalLog refusals;

    public RefusalLogTests() => refusals = new RefusalLog(time, log);

    public void Dispose() => refusals.Dispose();

    [Fact]
    public void Call_AfterAnotherAddressTriedManyPaths_IsStillLogged()
    {
        for (var path = 0; path < 1_000; path++)
        {
            refusals.Call(From("192.0.2.1"), $"/invented/{path}", "nobody");
        }

        refusals.Call(From("192.0.2.2"), "/a/B", "expired");
        refusals.Peer(From("192.0.2.3"), "expired");
        refusals.Node(2, "expired");
        refusals.Flood(From("192.0.2.1"));

        log.Lines.Should().HaveCountLessThan(50);
        log.Lines.TakeLast(4).Select(line => line.Message).Should().Equal(
            "/a/B from 192.0.2.2 was refused: expired",
            "A connection to -raft-addr from 192.0.2.3 was refused: expired",
            "The server at the address of node 2 was refused: expired",
            "A connection from 192.0.2.1 was closed, because it sent a flood of HTTP/2 frames that belong to no call");
    }

    [Fact]
    public void Call_SuppressedRefusals_AreCountedAtTheEndOfTheMinute()
    {
        for (var path = 0; path < 30; path++)
        {
            refusals.Call(From("192.0.2.1"), $"/invented/{path}", "nobody");
        }

        var logged = log.Lines.Count;
        time.Advance(TimeSpan.FromMinutes(1));

        log.Lines.Skip(logged).Should().ContainSingle().Which.Message.Should().Be(
            $"{30 - logged} more refusals of 192.0.2.1 within a minute were left out of this log");
    }

    [Fact]
    public void Call_FromVeryManyAddresses_DoesNotFloodTheLog()
    {
        for (var address = 0; address < 10_000; address++)
        {
            refusals.Call(From($"10.0.{address / 250}.{address % 250}"), "/a/B", "nobody");
        }

        refusals.Node(2, "expired");

        log.Lines.Should().HaveCountLessThan(500);
        log.Lines[^1].Message.Should().StartWith("The server at the address of node 2");
    }

    [Fact]
    public void Call_Repeated_IsLoggedOnceAMinute()
    {
        refusals.Call(From("192.0.2.1"), "/a/B", "nobody");
        refusals.Call(From("192.0.2.1"), "/a/B", "nobody");
        time.Advance(TimeSpan.FromMinutes(1));
        refusals.Call(From("192.0.2.1"), "/a/B", "nobody");

        log.Lines.Should().HaveCount(2);
    }

    private static IPEndPoint From(string address) => new(IPAddress.Parse(address), 12345);
}
