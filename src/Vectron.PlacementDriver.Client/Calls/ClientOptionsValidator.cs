using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Validates a client's options and reports all problems at once.</summary>
internal static class ClientOptionsValidator
{
    private const int MaxNameLength = 255;

    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(1);
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MinPingTime = TimeSpan.FromSeconds(1);

    /// <exception cref="ArgumentException">
    /// Some options are invalid. The message lists each invalid option with its value and the allowed values.
    /// </exception>
    public static void ThrowIfInvalid(PlacementDriverClientOptions options)
    {
        var problems = FindProblems(options).ToArray();
        if (problems.Length > 0)
        {
            throw new ArgumentException($"invalid client options: {string.Join("; ", problems)}", nameof(options));
        }
    }

    private static IEnumerable<string> FindProblems(PlacementDriverClientOptions options) =>
        FindAddressProblems(options).Concat(FindSecurityProblems(options)).Concat(FindTimingProblems(options))
            .Concat(FindNameProblems(options.ClaimedName));

    private static IEnumerable<string> FindNameProblems(string? name)
    {
        if (name is not { Length: <= MaxNameLength } || name.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            yield return $"{nameof(PlacementDriverClientOptions.ClaimedName)} must be at most {MaxNameLength} "
                + "printable ASCII characters";
        }
    }

    private static IEnumerable<string> FindAddressProblems(PlacementDriverClientOptions options)
    {
        if (options.Addresses.IsDefaultOrEmpty)
        {
            yield return $"{nameof(options.Addresses)} is empty, but at least one host:port is needed";
            yield break;
        }

        var useTls = options.Security is not null;
        var seen = new HashSet<Uri>();
        foreach (var address in options.Addresses)
        {
            var problem = $"{nameof(options.Addresses)} has '{SecretText.HideAddressPassword(address ?? "")}'";
            if (!NodeAddress.TryParse(address, useTls, out var uri))
            {
                yield return $"{problem}, but each address must be host:port, http://host:port or https://host:port";
            }
            else if (useTls && uri.Scheme != Uri.UriSchemeHttps)
            {
                yield return $"{problem} without TLS, but {nameof(options.Security)} is set";
            }
            else if (!seen.Add(uri))
            {
                yield return $"{problem} twice";
            }
        }
    }

    private static IEnumerable<string> FindSecurityProblems(PlacementDriverClientOptions options)
    {
        if (options.Security is not { } security)
        {
            yield break;
        }

        var hasCertificate = security.CertificateFile is not null;
        var hasKey = security.KeyFile is not null;
        if (hasCertificate != hasKey)
        {
            yield return $"{nameof(security.CertificateFile)} and {nameof(security.KeyFile)} must be set together";
        }
    }

    private static IEnumerable<string> FindTimingProblems(PlacementDriverClientOptions options)
    {
        (string Name, TimeSpan Value)[] timeouts =
        [
            (nameof(options.CallTimeout), options.CallTimeout),
            (nameof(options.AttemptTimeout), options.AttemptTimeout),
            (nameof(options.ConnectTimeout), options.ConnectTimeout),
        ];
        foreach (var (name, value) in timeouts)
        {
            if (value <= TimeSpan.Zero || value > MaxTimeout)
            {
                yield return $"{name} is {value}, but must be above 0 and at most {MaxTimeout}";
            }
        }

        if (options.InitialBackoff < MinBackoff || options.InitialBackoff > MaxTimeout)
        {
            yield return $"{nameof(options.InitialBackoff)} is {options.InitialBackoff}, "
                + $"but must be between {MinBackoff} and {MaxTimeout}";
        }

        if (options.MaxBackoff < options.InitialBackoff || options.MaxBackoff > MaxTimeout)
        {
            yield return $"{nameof(options.MaxBackoff)} is {options.MaxBackoff}, "
                + $"but must be between {nameof(options.InitialBackoff)} and {MaxTimeout}";
        }

        if (options.KeepAlivePingDelay < MinPingTime || options.KeepAlivePingTimeout < MinPingTime)
        {
            yield return $"{nameof(options.KeepAlivePingDelay)} is {options.KeepAlivePingDelay} and "
                + $"{nameof(options.KeepAlivePingTimeout)} is {options.KeepAlivePingTimeout}, "
                + $"but each must be at least {MinPingTime}";
        }
    }
}
