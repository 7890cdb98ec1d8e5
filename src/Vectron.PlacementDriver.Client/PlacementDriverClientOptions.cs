using System.Collections.Immutable;
using Vectron.PlacementDriver.Client.Calls;

namespace Vectron.PlacementDriver.Client;

/// <summary>
/// The driver's addresses, and the client's timeout, retry and security settings. The options are validated when a
/// client is created.
/// </summary>
public sealed record PlacementDriverClientOptions
{
    /// <summary>
    /// The driver's nodes, as <c>host:port</c>, <c>http://host:port</c> or <c>https://host:port</c>. Without a scheme,
    /// https is used if <see cref="Security"/> is set. At least one address is required, and duplicates are not
    /// allowed. Any node can serve any call, so the client uses the first node until it fails, and then moves on to the
    /// next.
    /// </summary>
    public ImmutableArray<string> Addresses { get; init; } = [];

    /// <summary>
    /// The timeout of a call, including all retries. Must be positive and at most one hour. No attempt runs past this
    /// deadline.
    /// </summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The timeout of one attempt, after which the next node is tried. Must be positive. A node that hangs without
    /// closing its connections delays a call by this much.
    /// </summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The approximate delay before the first retry, at least 1 ms. It doubles with each retry, with jitter.
    /// </summary>
    public TimeSpan InitialBackoff { get; init; } = TimeSpan.FromMilliseconds(25);

    /// <summary>The maximum delay between two attempts. Must be at least <see cref="InitialBackoff"/>.</summary>
    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The timeout for connecting to a node. Must be positive.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The idle time after which a keep-alive ping is sent. At least 1 s.</summary>
    public TimeSpan KeepAlivePingDelay { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait for the reply to a ping before closing the connection. At least 1 s.</summary>
    public TimeSpan KeepAlivePingTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The consistency of reads, unless a call overrides it.</summary>
    public Consistency Consistency { get; init; } = Consistency.Linearizable;

    /// <summary>
    /// TLS settings and the client's identity. If null, the client is anonymous and uses TLS only for https addresses.
    /// </summary>
    public ClientSecurity? Security { get; init; }

    /// <summary>
    /// Who makes the writes, in at most 255 printable ASCII characters; empty for nobody. Without TLS, the history
    /// shows it as a claim beside the caller's address. With TLS, only the credential's name counts.
    /// </summary>
    public string ClaimedName { get; init; } = "";

    /// <summary>Validates options without creating a client.</summary>
    /// <exception cref="ArgumentException">
    /// Some options are invalid. The message lists each invalid option with its value and the allowed values.
    /// </exception>
    public static void Validate(PlacementDriverClientOptions options) => ClientOptionsValidator.ThrowIfInvalid(options);
}
