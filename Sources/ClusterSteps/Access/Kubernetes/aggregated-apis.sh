# Defines `aggregated`, which reads a list of APIServices and prints the aggregated ones, one per line, such as `metrics.k8s.io/v1beta1`.
#
# An APIService is called VERSION.GROUP, and has no service when it is the API server's own.
aggregated() {
    sed 's/{"metadata":{"name":/\n&/g' \
        | sed -n 's/^{"metadata":{"name":"\([^".]*\)\.\([^"]*\)".*"service":{.*/\2\/\1/p'
}
