using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>Which addresses are accepted: for a listener, for a member, in a command such as a registration, and by the client.</summary>
public sealed class AddressTests
{
    private const string Everywhere = "listener member command client";
    private const string Nowhere = "";

    [Theory]
    [InlineData("localhost:6001", Everywhere)]
    [InlineData("PD-1.Internal:6001", Everywhere)]
    [InlineData("pd_1.example.com.:1", Everywhere)]
    [InlineData("10.0.0.1:65535", Everywhere)]
    [InlineData("localhost:06001", Everywhere)]
    [InlineData("[::1]:6001", Everywhere)]
    [InlineData("[::]:6001", Everywhere)]
    [InlineData("[FE80::A%1]:6001", Everywhere)]
    [InlineData("[::ffff:10.0.0.1]:6001", Everywhere)]
    [InlineData(":6001", "listener")]
    [InlineData("-:1", "command client")]
    [InlineData("a..b:1", "command")]
    [InlineData("[localhost]:1", "command")]
    [InlineData("[10.0.0.1]:1", "command")]
    [InlineData("bücher.example:1", "client")]
    [InlineData("http://localhost:80", "client")]
    [InlineData("HTTPS://[::1]:6001/", "client")]
    [InlineData("http://localhost", Nowhere)]
    [InlineData("dns://localhost:6001", Nowhere)]
    [InlineData("", Nowhere)]
    [InlineData("6001", Nowhere)]
    [InlineData("localhost", Nowhere)]
    [InlineData("localhost:", Nowhere)]
    [InlineData("localhost:0", Nowhere)]
    [InlineData("localhost:65536", Nowhere)]
    [InlineData("localhost:-1", Nowhere)]
    [InlineData("localhost:+1", Nowhere)]
    [InlineData("localhost:http", Nowhere)]
    [InlineData("localhost: 1", Nowhere)]
    [InlineData("localhost:1 ", Nowhere)]
    [InlineData(" localhost:1", Nowhere)]
    [InlineData("local host:1", Nowhere)]
    [InlineData("::1:6001", Nowhere)]
    [InlineData("[::1]", Nowhere)]
    [InlineData("[::1:6001", Nowhere)]
    [InlineData("[]:6001", Nowhere)]
    public void Address_IsAcceptedWhereItFits(string text, string expected)
    {
        (string Use, bool IsAccepted)[] results =
        [
            ("listener", HostPort.TryParse(text, out _)),
            ("member", PeerAddress.TryParse(text, out _)),
            ("command", AddressRule.Validate("address", text) is null),
            ("client", Record.Exception(() => PlacementDriverClientOptions.Validate(new() { Addresses = [text] })) is null),
        ];

        string.Join(' ', results.Where(result => result.IsAccepted).Select(result => result.Use)).Should().Be(expected);
    }

    [Theory]
    [InlineData("LocalHost:07001", "localhost", "localhost:7001")]
    [InlineData("[FE80::A]:7001", "fe80::a", "[fe80::a]:7001")]
    public void MemberAddress_HasOneCanonicalForm(string text, string host, string canonical)
    {
        var address = PeerAddress.Parse(text);

        (address.Host, address.ToString()).Should().Be((host, canonical));
        PeerAddress.Parse(canonical).Should().Be(address);
    }
}
