using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Shared;
using static System.Net.Sockets.SocketError;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>Early elections and the command line's hint need to see a refusal from any address.</summary>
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

    // Each endpoint's port is the index of its outcome. No socket is opened.
    private static async Task<Stream> DialAsync(params SocketError[] outcomes) => await Dialer.ConnectToAnyAsync(
        outcomes.Select((_, index) => new IPEndPoint(IPAddress.Loopback, index)),
        (endpoint, _) => outcomes[endpoint.Port] == Success
            ? ValueTask.FromResult(Stream.Null)
            : throw new SocketException((int)outcomes[endpoint.Port]),
        CancellationToken.None);
}
