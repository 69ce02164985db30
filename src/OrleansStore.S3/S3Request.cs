using Microsoft.AspNetCore.Http;
using OrleansStore.Http;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3;

/// <summary>The state of one request in the S3 front. Each stage sets a part of it.</summary>
internal sealed class S3Request(HttpContext http, FacadeContext facade) : Exchange(http, target: default, endpoint: null, facade)
{
    public S3Target? Resource { get; set; }

    public RequestSignature? Signature { get; set; }

    public PostedForm? Form { get; set; }

    public S3Operation Action { get; set; } = S3Operation.Unknown;

    /// <summary>The view of the handlers; null until the caller has entered.</summary>
    public S3Exchange? Entered { get; set; }

    /// <summary>The status of a failure, for the metrics. The response may have started with another one.</summary>
    public int? FailureStatus { get; set; }
}
