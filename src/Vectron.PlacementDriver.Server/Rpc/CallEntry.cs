using Vectron.PlacementDriver.Server.Shedding;

namespace Vectron.PlacementDriver.Server.Rpc;

/// <summary>A call that entered through <see cref="RpcInterceptor.Enter"/>.</summary>
/// <param name="Method">The method's name.</param>
/// <param name="Limiter">The limiter that counts the call; null for none.</param>
/// <param name="Began">The timestamp at which the call arrived.</param>
/// <param name="IsAdmitted">False when the node is stopping and the call must be refused.</param>
internal readonly record struct CallEntry(string Method, AdmissionLimiter? Limiter, long Began, bool IsAdmitted);
