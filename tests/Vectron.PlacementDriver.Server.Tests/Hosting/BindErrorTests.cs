using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class BindErrorTests
{
    [Theory]
    [InlineData("[::]:6001", SocketError.AddressFamilyNotSupported, false)]
    [InlineData("[::1]:6001", SocketError.AddressFamilyNotSupported, false)]
    [InlineData("[::1]:6001", SocketError.AddressNotAvailable, false)]
    [InlineData("[::]:6001", SocketError.AddressAlreadyInUse, true)]
    [InlineData("[::]:80", SocketError.AccessDenied, true)]
    [InlineData("0.0.0.0:6001", SocketError.AddressFamilyNotSupported, true)]
    [InlineData("[2001:db8::1]:6001", SocketError.AddressFamilyNotSupported, true)]
    [InlineData("192.0.2.1:6001", SocketError.AddressNotAvailable, true)]
    public void Error_EndsTheStart_UnlessKestrelCanFallBackOnIPv4(string endpoint, SocketError error, bool isFatal) =>
        Listeners.IsFatalBindError(IPEndPoint.Parse(endpoint), error).Should().Be(isFatal);
}
