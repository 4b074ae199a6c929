class ProductsController < ActionController::API
  def show
    render json: Product.find(params[:id])
  end
end
