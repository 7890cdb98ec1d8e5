using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Testing;
using static System.Net.Sockets.SocketError;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>A name can have several addresses. Any of them may answer, refuse, or stay silent.</summary>
public sealed class SeveralAddressesTests
{
    [Theory]
    [InlineData(ConnectionRefused, AddressNotAvailable, ConnectionRefused)]
    [InlineData(AddressNotAvailable, ConnectionRefused, ConnectionRefused)]
    [InlineData(ConnectionRefused, NetworkUnreachable, ConnectionRefused)]
    [InlineData(ConnectionRefused, HostUnreachable, ConnectionRefused)]
    [InlineData(AddressNotAvailable, ConnectionReset, ConnectionReset)]
    [InlineData(HostUnreachable, AddressNotAvailable, HostUnreachable)]
    public async Task UnusableAddress_HidesNoOtherError(SocketError first, SocketError second, SocketError expected) =>
        (await Assert.ThrowsAsync<SocketException>(() => DialAsync(first, second)))
            .SocketErrorCode.Should().Be(expected);

    [Fact]
    public async Task Refusal_DoesNotHideAnAddressThatListens() =>
        (await DialAsync(ConnectionRefused, Success, AddressNotAvailable)).Should().BeSameAs(Stream.Null);

    [Fact]
    public async Task NameWithoutAddresses_IsAFailedLookup() =>
        (await Assert.ThrowsAsync<SocketException>(() => DialAsync())).SocketErrorCode.Should().Be(NoData);

    [Fact]
    public async Task SilentAddress_IsPassedAfterTheDelay_AndThenGivenUp()
    {
        var time = new FakeTimeProvider();
        var silence = Task.CompletedTask;
        async Task<Stream> ConnectAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
        {
            if (endpoint.Port == 0)
            {
                silence = Task.Delay(Timeout.Infinite, cancellationToken);
                await silence;
            }

            return Stream.Null;
        }

        var dial = Dialer.ConnectToAnyAsync(CreateEndpoints(2), ConnectAsync, time, CancellationToken.None).AsTask();
        dial.IsCompleted.Should().BeFalse("the first address gets a head start");
        time.Advance(Dialer.AttemptDelay);

        (await dial.WaitAsync(Eventually.Limit)).Should().BeSameAs(Stream.Null);
        silence.IsCanceled.Should().BeTrue();
    }

    [Fact]
    public async Task SlowAddress_StillWins_AndALaterConnectionIsClosed()
    {
        var time = new FakeTimeProvider();
        TaskCompletionSource<Stream>[] attempts = [new(), new()];
        var hasSecondStarted = new TaskCompletionSource();
        using var winner = new MemoryStream();
        using var loser = new MemoryStream();
        Task<Stream> ConnectAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
        {
            if (endpoint.Port == 1)
            {
                cancellationToken.Register(() => attempts[1].SetResult(loser));
                hasSecondStarted.SetResult();
            }

            return attempts[endpoint.Port].Task;
        }

        var dial = Dialer.ConnectToAnyAsync(CreateEndpoints(2), ConnectAsync, time, CancellationToken.None).AsTask();
        time.Advance(Dialer.AttemptDelay);
        await hasSecondStarted.Task.WaitAsync(Eventually.Limit);
        attempts[0].SetResult(winner);

        (await dial.WaitAsync(Eventually.Limit)).Should().BeSameAs(winner);
        (winner.CanRead, loser.CanRead).Should().Be((true, false));
    }

    // The server may be running behind the silent address, so an early election must not see a refusal.
    [Fact]
    public async Task Refusal_BesideASilentAddress_IsNotReported()
    {
        using var timeout = new CancellationTokenSource();
        static Task<Stream> ConnectAsync(IPEndPoint endpoint, CancellationToken cancellationToken) => endpoint.Port == 0
            ? Task.FromException<Stream>(new SocketException((int)ConnectionRefused))
            : new TaskCompletionSource<Stream>().Task.WaitAsync(cancellationToken);

        var dial = Dialer.ConnectToAnyAsync(CreateEndpoints(2), ConnectAsync, new FakeTimeProvider(), timeout.Token);
        await timeout.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => dial.AsTask().WaitAsync(Eventually.Limit));
    }

    [Fact]
    public async Task Addresses_OfTwoFamilies_AreTriedAlternately()
    {
        string[] addresses = ["[::1]:1", "[::1]:2", "[::1]:3", "127.0.0.1:4", "127.0.0.1:5"];
        var ports = new List<int>();
        Task<Stream> RefuseAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
        {
            ports.Add(endpoint.Port);
            return Task.FromException<Stream>(new SocketException((int)ConnectionRefused));
        }

        await Assert.ThrowsAsync<SocketException>(async () => await Dialer.ConnectToAnyAsync(
            addresses.Select(IPEndPoint.Parse), RefuseAsync, new FakeTimeProvider(), CancellationToken.None));

        ports.Should().Equal(1, 4, 2, 5, 3);
    }

    // Each endpoint's port is its index. No socket is opened.
    private static IEnumerable<IPEndPoint> CreateEndpoints(int count) =>
        Enumerable.Range(0, count).Select(index => new IPEndPoint(IPAddress.Loopback, index));

    private static async Task<Stream> DialAsync(params SocketError[] outcomes) => await Dialer.ConnectToAnyAsync(
        CreateEndpoints(outcomes.Length),
        (endpoint, _) => outcomes[endpoint.Port] == Success
            ? Task.FromResult(Stream.Null)
            : Task.FromException<Stream>(new SocketException((int)outcomes[endpoint.Port])),
        new FakeTimeProvider(),
        CancellationToken.None);
}
